package io.raftify.internal;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** Syncs a directory that holds backups. Unlike a data directory, it may be on a network file system that cannot do that. */
public final class BackupDirectories {

    private BackupDirectories() {}

    /** Ignores only {@code EINVAL}, by which a file system says that it does not sync directories. */
    public static void sync(Path directory) throws IOException {
        if (!directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            return; // Windows cannot open a directory.
        }
        try (FileChannel channel = FileChannel.open(directory)) {
            try {
                channel.force(true);
            } catch (IOException failed) {
                if (!isInvalidArgument(String.valueOf(failed.getMessage()))) {
                    throw failed;
                }
            }
        }
    }

    /** The JDK reports only the text of an error, in the system's language. Linux gives the same error for the null device. */
    private static boolean isInvalidArgument(String message) {
        if (message.startsWith("Invalid argument")) {
            return true;
        }
        try (FileChannel device = FileChannel.open(Path.of("/dev/null"))) {
            device.force(true);
            return false;
        } catch (IOException expected) {
            return message.equals(expected.getMessage());
        }
    }
}
