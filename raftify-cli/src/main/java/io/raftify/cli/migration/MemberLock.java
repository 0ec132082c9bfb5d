package io.raftify.cli.migration;

import io.raftify.internal.DataLayout;
import io.raftify.storage.OwnerOnly;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;

/** Holds the lock that a member of any release takes on its data directory, without writing to the lock file. */
public final class MemberLock {

    private static final long LOCKED_BYTE = Long.MAX_VALUE - 1;

    private MemberLock() {}

    /** Works on a read-only file system. A directory without the lock file has no running member. */
    public static Closeable forReading(Path dataDir) throws IOException {
        Path file = dataDir.resolve(DataLayout.LOCK);
        return Files.exists(file) ? lock(dataDir, FileChannel.open(file, StandardOpenOption.READ), true) : () -> {};
    }

    static Closeable forWriting(Path dataDir) throws IOException {
        FileChannel channel = FileChannel.open(
                dataDir.resolve(DataLayout.LOCK),
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS),
                OwnerOnly.file(dataDir));
        return lock(dataDir, channel, false);
    }

    private static Closeable lock(Path dataDir, FileChannel channel, boolean shared) throws IOException {
        try {
            if (!tryLock(channel, shared)) {
                throw new MigrationException(dataDir + " is in use by a member or another migration. Stop it first.");
            }
            return channel;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    private static boolean tryLock(FileChannel channel, boolean shared) throws IOException {
        try {
            return channel.tryLock(LOCKED_BYTE, 1, shared) != null;
        } catch (OverlappingFileLockException heldByThisProcess) {
            return false;
        }
    }
}
