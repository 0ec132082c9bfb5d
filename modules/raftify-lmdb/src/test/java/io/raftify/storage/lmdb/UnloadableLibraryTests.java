package io.raftify.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.testing.Processes;
import io.raftify.testing.QuickStart;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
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
        List<String> options = QuickStart.options("-Dlmdbjava.extract.dir=" + root.resolve("absent"));
        ProcessBuilder jvm =
                Processes.java(options, WithoutLibrary.class, List.of(root)).directory(root.toFile());
        assertThat(Processes.run(jvm, Duration.ofMinutes(2)).successfully())
                .contains("stay in the heap", "-Djava.io.tmpdir");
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
