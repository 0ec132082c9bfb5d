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
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
@Tag("slow")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "A loaded library cannot be deleted")
class NativeLibraryFilesTests {

    @ParameterizedTest
    @CsvSource({"log, java.io.tmpdir, 3", "tables, java.io.tmpdir, 1", "log, lmdbjava.extract.dir, 1"})
    void killedProcessesLeaveNoLibrary(String part, String property, int kills, @TempDir Path root) throws Exception {
        Path extracted = Files.createDirectory(root.resolve("extracted"));
        List<String> options = List.of("-D" + property + "=" + extracted);

        for (int i = 0; i < kills; i++) {
            try (ChildProcess process = Processes.fork(Opener.class, options, root.resolve("data"), part)) {
                assertThat(process.lineStartingWith("opened"))
                        .isEqualTo("opened " + (property.equals("java.io.tmpdir") ? null : extracted));
            }
        }

        assertThat(extracted).isEmptyDirectory();
    }

    static final class Opener {
        public static void main(String[] arguments) throws IOException {
            Path path = Path.of(arguments[0]);
            if (arguments[1].equals("log")) {
                LmdbMemberStore.open(path, "test", "n1", 1 << 20).close();
            } else {
                new LmdbBlockFileProvider().create(path, true).close();
            }
            System.out.println("opened " + System.getProperty("lmdbjava.extract.dir"));
            assertThat(System.in.read()).as("waits to be killed").isNegative();
        }
    }
}
