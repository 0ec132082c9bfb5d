package io.raftify.storage.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes log files that are no longer needed, oldest first. A failed deletion is retried later: on Windows, any
 * program that reads a file can block it. Thread-safe.
 */
final class SpentFiles {

    private static final Logger log = LoggerFactory.getLogger(SpentFiles.class);

    private final Deque<Path> files = new ArrayDeque<>();
    private boolean warned;

    synchronized void add(Path file) {
        files.add(file);
    }

    synchronized void delete() {
        try {
            while (!files.isEmpty()) {
                Files.deleteIfExists(files.getFirst());
                files.removeFirst();
                warned = false;
            }
        } catch (IOException blocked) {
            if (!warned) {
                warned = true;
                log.warn(
                        "Could not delete the compacted log file {}: {}. The deletion is retried every second. Close"
                                + " any program that has the file open.",
                        files.getFirst(),
                        blocked.toString());
            }
        }
    }
}
