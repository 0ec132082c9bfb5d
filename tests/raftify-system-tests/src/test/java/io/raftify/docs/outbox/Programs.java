package io.raftify.docs.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

final class Programs {

    private Programs() {}

    /** Runs a program to its end, and fails with its output unless it succeeds. */
    static void run(List<String> command) throws IOException, InterruptedException {
        // A file, because a server that the program starts would keep a pipe open.
        Path output = Files.createTempFile("raftify-program", ".log");
        Process process = new ProcessBuilder(command)
                .directory(output.getParent().toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES) && process.exitValue() == 0)
                    .as("%s: %s", command, Files.readString(output))
                    .isTrue();
        } finally {
            process.destroyForcibly();
            Files.delete(output);
        }
    }
}
