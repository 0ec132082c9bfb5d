package io.raftify.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.fuzz.Fuzz;
import io.raftify.storage.DamagedException;
import io.raftify.storage.LogBounds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What lies on the disk is read as it was written, or called damaged; never anything else. */
class FuzzedStorageTest {

    @TempDir
    Path directory;

    @Test
    void a_log_is_read_as_it_was_written_or_called_damaged() throws Exception {
        Path log = Files.createDirectory(directory.resolve("log"));
        try (LogFiles files = LogFiles.open(log, 1 << 20, file -> {})) {
            files.write(null, frame -> frame.addRecord("a", new byte[] {1, 2, 3}));
            files.write(LogBounds.emptyAt(7), frame -> {
                frame.add(Frame.ENTRY, new byte[40]);
                frame.add(Frame.CONFIGURATION, new byte[0]);
            });
        }
        Path file = log.resolve("0000000000000001.log");
        byte[] valid = Arrays.copyOf(Files.readAllBytes(file), 200);

        Fuzz.target("log files", valid)
                .oneOf(10)
                .refusingBy(DamagedException.class)
                .run(bytes -> {
                    Files.write(file, bytes);
                    try (LogFiles files = LogFiles.open(log, 1 << 20, each -> {})) {
                        assertThat(files.bounds()).isEqualTo(new LogBounds(7, 8));
                        assertThat(files.configurations()).containsExactly(8L);
                        assertThat(files.record("a")).containsExactly(1, 2, 3);
                        assertThat(files.entry(7)).isEqualTo(new byte[40]);
                    }
                });
    }
}
