package io.raftify.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.testing.ChildProcess;
import io.raftify.testing.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The library is loaded from the data directory. Mounting needs privileges, so the temporary directory is a missing one, unless
 * {@code -Draftify.test.noexec} names a directory on a {@code noexec} mount.
 */
@NullMarked
@Tag("extended")
class UnusableTemporaryDirectoryTests {

    @Test
    void tablesAreKeptOnDisk(@TempDir Path root) throws Exception {
        Files.createDirectory(root.resolve("native"));
        Files.createFile(root.resolve("native/lmdbjava-native-library-1.so"));

        assertThat(run(Tables.class, root)).isEqualTo("result on disk, 1 file");
        assertThat(root.resolve("native"))
                .as("what this process and a killed one extracted")
                .doesNotExist();
    }

    @Test
    void lmdbStoreOpens(@TempDir Path root) throws Exception {
        assertThat(run(Store.class, root)).isEqualTo("result opened, property null");
    }

    private static String run(Class<?> main, Path root) throws Exception {
        String unusable =
                System.getProperty("raftify.test.noexec", root.resolve("absent").toString());
        // jffi would fall back to the working directory, which is often read-only.
        try (ChildProcess jvm =
                Processes.fork(main, List.of("-Djava.io.tmpdir=" + unusable, "-Duser.dir=" + unusable), root)) {
            return jvm.lineStartingWith("result");
        }
    }

    static final class Tables {
        public static void main(String[] arguments) throws IOException {
            try (TableFixture member = new TableFixture(Path.of(arguments[0]), true)) {
                member.fill(1_000, 1);
                member.checkpoint();
                member.restart();
                member.assertFilled(1_000, 1);
                System.out.println(
                        member.tables.isOnDisk()
                                ? "result on disk, " + member.files().size() + " file"
                                : "result in the heap");
            }
        }
    }

    static final class Store {
        public static void main(String[] arguments) {
            LmdbMemberStore.open(Path.of(arguments[0], "data"), "test", "n1", 1 << 20)
                    .close();
            System.out.println("result opened, property " + System.getProperty("lmdbjava.extract.dir"));
        }
    }
}
