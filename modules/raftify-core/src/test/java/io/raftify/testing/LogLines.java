package io.raftify.testing;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads the lines of a file to which another process appends. Not thread-safe. */
@NullMarked
final class LogLines {

    private final Path file;
    private final Queue<String> lines = new ArrayDeque<>();
    private final ByteArrayOutputStream incomplete = new ByteArrayOutputStream();
    private long position;

    LogLines(Path file) {
        this.file = file;
    }

    /** Returns the next line, or null if the file has no further complete line yet. */
    @Nullable String poll() {
        if (lines.isEmpty()) {
            readAppended();
        }
        return lines.poll();
    }

    private void readAppended() {
        try (InputStream input = Files.newInputStream(file)) {
            input.skipNBytes(position);
            for (byte next : input.readAllBytes()) {
                position++;
                if (next == '\n') {
                    lines.add(incomplete.toString(StandardCharsets.UTF_8));
                    incomplete.reset();
                } else if (next != '\r') {
                    incomplete.write(next);
                }
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
