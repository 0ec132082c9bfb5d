package io.raftify.internal;

import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Makes files and directories survive a power failure. An interrupt does not make that fail. */
public final class FileSync {

    private FileSync() {}

    /** Syncs the content of a file. */
    public static void file(Path file) throws IOException {
        // Windows flushes only through a writable handle. Elsewhere the file may be read-only.
        try (AsynchronousFileChannel channel =
                AsynchronousFileChannel.open(file, isWindows() ? StandardOpenOption.WRITE : StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Syncs the entries of a directory. Windows cannot open directories, and journals them itself. */
    public static void directory(Path directory) throws IOException {
        if (!isWindows()) {
            file(directory);
        }
    }

    public static boolean isWindows() {
        return System.getProperty("os.name", "").startsWith("Windows");
    }
}
