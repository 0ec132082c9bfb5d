package io.raftify.docs.recipes;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The work of a job. The text says how it goes, and a directory that all members share records each attempt. */
final class Printer {

    static final String FAILS_TWICE = "fails-twice";
    static final String FAILS_ALWAYS = "fails-always";

    /** Any text with this prefix blocks until {@link #release()}. */
    static final String HELD = "held-";

    private final Path directory;

    Printer(Path directory) {
        this.directory = directory;
    }

    void print(String text, String idempotencyKey) throws IOException {
        Files.writeString(directory.resolve(text), idempotencyKey + "\n", CREATE, APPEND);
        if (text.equals(FAILS_ALWAYS)
                || (text.equals(FAILS_TWICE) && attempts(text).size() <= 2)) {
            throw new IOException("The paper is jammed");
        }
        if (text.startsWith(HELD)) {
            await().atMost(Duration.ofMinutes(4)).until(() -> Files.exists(directory.resolve("released")));
        }
    }

    /** The idempotency key of each attempt to print the text. */
    List<String> attempts(String text) throws IOException {
        Path file = directory.resolve(text);
        return Files.exists(file) ? Files.readAllLines(file) : List.of();
    }

    void release() throws IOException {
        Files.createFile(directory.resolve("released"));
    }
}
