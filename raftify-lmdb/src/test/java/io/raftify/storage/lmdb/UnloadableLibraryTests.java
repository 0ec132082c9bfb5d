package io.raftify.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application that ran without native code keeps running. */
@NullMarked
@Tag("slow")
class UnloadableLibraryTests {

    @Test
    void tablesStayInTheHeapAndMoveToDiskOnceTheLibraryLoads(@TempDir Path root) throws Exception {
        Path output = root.resolve("output");
        Process jvm = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Dlmdbjava.extract.dir=" + root.resolve("absent"),
                        "-cp",
                        System.getProperty("java.class.path"),
                        WithoutLibrary.class.getName(),
                        root.toString())
                .directory(root.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(jvm.waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(jvm.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            jvm.destroyForcibly();
        }
        assertThat(output).content().contains("stay in the heap", "-Djava.io.tmpdir");
        assertThat(root.resolve("tables")).doesNotExist();

        try (TableFixture member = new TableFixture(root, true)) {
            member.tables.restore(root.resolve("snapshots/snapshot_1/state"), restored -> {});
            member.assertFilled(1_000, 1);
            assertThat(member.files()).hasSize(1);
        }
    }

    static final class WithoutLibrary {
        public static void main(String[] arguments) throws IOException {
            try (TableFixture member = new TableFixture(Path.of(arguments[0]), true)) {
                assertThat(member.tables.isOnDisk()).isFalse();
                assertThat(member.tables.obstacle()).contains("could not be loaded");
                member.fill(1_000, 1);
                member.checkpoint();
                assertThat(member.tables.isFull()).isFalse();
                member.restart();
                member.assertFilled(1_000, 1);
            }
        }
    }
}
