package io.raftify.test;

import io.raftify.internal.DataLayout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The files that a member writes beside its store, as they were when it was killed. Its threads and its context end later, and then
 * flush and close the replay record, for example. {@link #restore} takes those writes back.
 */
@NullMarked
final class FrozenFiles {

    private static final List<String> DIRECTORIES = List.of(DataLayout.REPLAY, DataLayout.DIVERGED);

    /** A member that applies nothing more has only a few writes left. */
    private static final int MAX_READINGS = 1_000;

    private final List<Path> directories;
    private final Map<Path, ByteBuffer> files;

    /** @param dataDir null for a member that stores nothing */
    FrozenFiles(@Nullable Path dataDir) {
        directories = dataDir == null
                ? List.of()
                : DIRECTORIES.stream().map(dataDir::resolve).toList();
        files = readAtRest();
    }

    /** Two equal readings show that the files belong to one moment. */
    private Map<Path, ByteBuffer> readAtRest() {
        Map<Path, ByteBuffer> previous = null;
        for (int i = 0; i < MAX_READINGS; i++) {
            try {
                Map<Path, ByteBuffer> current = read();
                if (current.equals(previous)) {
                    return current;
                }
                previous = current;
            } catch (NoSuchFileException deletedMeanwhile) {
                previous = null;
            } catch (IOException unreadable) {
                throw new UncheckedIOException("The kill cannot keep the files in " + directories, unreadable);
            }
        }
        throw new IllegalStateException("The kill cannot keep the files in " + directories
                + ", because they are still changing. Stop whatever writes to them.");
    }

    private Map<Path, ByteBuffer> read() throws IOException {
        Map<Path, ByteBuffer> found = new HashMap<>();
        for (Path directory : directories) {
            if (Files.isDirectory(directory)) {
                try (Stream<Path> listed = Files.list(directory)) {
                    for (Path file : listed.filter(Files::isRegularFile).toList()) {
                        found.put(file, ByteBuffer.wrap(Files.readAllBytes(file)));
                    }
                }
            }
        }
        return found;
    }

    /** Call this once the member and its context are closed. */
    @SuppressWarnings("ByteBufferBackingArray") // Each buffer wraps one whole array.
    void restore() {
        try {
            Map<Path, ByteBuffer> current = read();
            for (Path file : current.keySet()) {
                if (!files.containsKey(file)) {
                    Files.delete(file);
                }
            }
            for (Map.Entry<Path, ByteBuffer> file : files.entrySet()) {
                if (!file.getValue().equals(current.get(file.getKey()))) {
                    Files.write(file.getKey(), file.getValue().array());
                }
            }
        } catch (IOException failed) {
            throw new UncheckedIOException("The kill cannot restore the files in " + directories, failed);
        }
    }
}
