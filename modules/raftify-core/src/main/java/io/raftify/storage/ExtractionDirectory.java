package io.raftify.storage;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A directory for a native library that is being loaded. Close it afterwards: a loaded library needs no file, and a killed process
 * would leave it behind. What remains on Windows, or after a kill during loading, is deleted by a later process.
 */
@NullMarked
public final class ExtractionDirectory implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(ExtractionDirectory.class);

    private static final String PREFIX = "raftify-native-";

    /** A younger directory may belong to a process that is still loading. */
    private static final Duration ABANDONED_AFTER = Duration.ofMinutes(10);

    private final Path path;

    private ExtractionDirectory(Path path) {
        this.path = path;
    }

    public static ExtractionDirectory createIn(Path parent) throws IOException {
        Path path = Files.createTempDirectory(parent, PREFIX);
        // Registered before the library's file, and therefore deleted after it.
        path.toFile().deleteOnExit();
        try (DirectoryStream<Path> others = Files.newDirectoryStream(parent, PREFIX + "*")) {
            for (Path other : others) {
                if (isAbandoned(other, path)) {
                    delete(other);
                }
            }
        } catch (IOException | DirectoryIteratorException unlisted) {
            log.debug("{} cannot be searched for abandoned libraries", parent, unlisted);
        }
        return new ExtractionDirectory(path);
    }

    /** Other users can write to a temporary directory, so their entries and all links are left alone. */
    private static boolean isAbandoned(Path other, Path own) {
        try {
            Instant limit = Files.getLastModifiedTime(own).toInstant().minus(ABANDONED_AFTER);
            return Files.getOwner(other, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(own))
                    && Files.isDirectory(other, LinkOption.NOFOLLOW_LINKS)
                    && Files.getLastModifiedTime(other).toInstant().isBefore(limit);
        } catch (IOException | UnsupportedOperationException goneOrUnknown) {
            return false;
        }
    }

    private static void delete(Path directory) {
        try {
            DurableFiles.deleteTree(directory);
        } catch (IOException inUse) {
            log.debug("{} is left for a later process to delete", directory, inUse);
        }
    }

    public Path path() {
        return path;
    }

    @Override
    public void close() {
        delete(path);
    }
}
