package io.raftify.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Sends signals")
class JavaProcessTests {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Test
    void eachSignalArrivesAndARestartAppendsToTheLog(@TempDir Path directory) throws InterruptedException {
        try (JavaProcess process = new JavaProcess(directory.resolve("log"), TIMEOUT)) {
            start(process, 1);
            process.pause();
            process.terminate();
            assertThat(process.exitsWithin(Duration.ofMillis(500))).isFalse();
            process.resume();
            process.awaitExit();
            assertThat(process.exitCode()).isEqualTo(128 + 15);

            start(process, 2);
            process.kill();
            process.awaitExit();
            assertThat(process.exitCode()).isEqualTo(128 + 9);
            assertThatIllegalStateException().isThrownBy(process::pause).withMessageContaining("kill -STOP");
        }
    }

    private static void start(JavaProcess process, int run) {
        process.start(Processes.java(List.of(), Idle.class, List.of()));
        await().atMost(TIMEOUT).until(() -> Collections.frequency(Files.readAllLines(process.log()), "started") == run);
    }

    static final class Idle {

        private Idle() {}

        public static void main(String[] arguments) throws InterruptedException {
            System.err.println("started");
            Thread.sleep(TIMEOUT.multipliedBy(5).toMillis());
        }
    }
}
