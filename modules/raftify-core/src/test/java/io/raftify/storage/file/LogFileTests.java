package io.raftify.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogFileTests {

    @Test
    void readDoesNotWaitForAWriteThatHangs(@TempDir Path directory) throws IOException {
        try (LogFile file = LogFile.create(directory.resolve("1.log"))) {
            file.write(ByteBuffer.wrap(new byte[] {1, 2, 3}));
            FutureTask<ByteBuffer> read = new FutureTask<>(() -> file.read(1, 2));

            // A write holds this monitor until the operating system returns.
            synchronized (file) {
                new Thread(read).start();

                assertThat(read).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(ByteBuffer.wrap(new byte[] {2, 3}));
            }
        }
    }
}
