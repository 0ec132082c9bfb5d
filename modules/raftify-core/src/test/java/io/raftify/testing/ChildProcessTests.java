package io.raftify.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Scanner;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Sends signals")
class ChildProcessTests {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Test
    void eachSignalArrivesAndARestartAppendsToTheLog(@TempDir Path directory) throws InterruptedException {
        try (ChildProcess process = new ChildProcess(directory.resolve("log"), TIMEOUT)) {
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

    @Test
    void linesAreReadWholeAndInOrderAlsoAfterAKill() throws IOException {
        try (ChildProcess process = Processes.fork(Echo.class, List.of())) {
            process.tell("other;echo 1;ec");
            assertThat(process.awaitLine("echo")).isEqualTo("echo 1");

            process.tell("ho 2;echo 3;echo cut off");
            assertThat(process.awaitLine("echo")).isEqualTo("echo 2");
            process.close();

            assertThat(process.lineStartingWith("echo")).isEqualTo("echo 3");
            assertThat(process.lineStartingWith("echo")).isNull();
            assertThatIllegalStateException()
                    .isThrownBy(() -> process.awaitLine("echo"))
                    .withMessageContaining("ended without");
        }
    }

    private static void start(ChildProcess process, int run) {
        process.start(Processes.java(List.of(), Idle.class, List.of()));
        await().atMost(TIMEOUT).until(() -> Collections.frequency(Files.readAllLines(process.log()), "started") == run);
    }

    /** Prints each line of its input at once, with line breaks only in place of the semicolons. */
    static final class Echo {

        private Echo() {}

        public static void main(String[] arguments) {
            Scanner input = new Scanner(System.in, StandardCharsets.UTF_8);
            while (input.hasNextLine()) {
                System.out.print(input.nextLine().replace(';', '\n'));
                System.out.flush();
            }
        }
    }

    static final class Idle {

        private Idle() {}

        public static void main(String[] arguments) throws InterruptedException {
            System.err.println("started");
            Thread.sleep(TIMEOUT.multipliedBy(5).toMillis());
        }
    }
}
