package io.raftify.storage;

import io.raftify.internal.FileSync;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.stream.Stream;

/** File operations that report every I/O error. Internal to raftify. */
public final class DurableFiles {

    private static final int CHUNK_BYTES = 1 << 16;

    private DurableFiles() {}

    /** Unlike {@link Files#exists}, does not mistake an I/O error for absence. */
    public static boolean exists(Path path) throws IOException {
        try {
            Files.readAttributes(path, BasicFileAttributes.class);
            return true;
        } catch (NoSuchFileException absent) {
            return false;
        }
    }

    /** Deletes a file or a whole directory, if it exists. Follows no links. */
    public static void deleteTree(Path path) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            for (Path entry : list(path)) {
                deleteTree(entry);
            }
        }
        Files.deleteIfExists(path);
    }

    /** Returns the entries of a directory, sorted by name. */
    public static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.sorted().toList();
        } catch (UncheckedIOException failed) {
            throw new IOException(failed.getMessage(), failed);
        }
    }

    /** Makes a file's content durable. An interrupt does not make it fail. */
    public static void sync(Path file) throws IOException {
        FileSync.file(file);
    }

    /**
     * Makes a file durable although an earlier sync may have failed. Linux marks the pages of a failed sync as clean,
     * so they must be written again.
     */
    public static void rewriteAndSync(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
            for (long at = 0; channel.read(chunk.clear(), at) > 0; ) {
                chunk.flip();
                while (chunk.hasRemaining()) {
                    at += channel.write(chunk, at);
                }
            }
            channel.force(true);
        }
    }
}
