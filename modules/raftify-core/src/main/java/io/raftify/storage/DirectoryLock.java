package io.raftify.storage;

import io.raftify.internal.DataLayout;
import io.raftify.internal.FileSync;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The operating system's lock on {@code member.lock}, which keeps other processes out of a data directory. The file's
 * content only names the holder. Thread-safe.
 */
final class DirectoryLock {

    private static final Logger log = LoggerFactory.getLogger(DirectoryLock.class);

    /** Locked by every release. It lies beyond the content because Windows blocks reads of a locked range. */
    private static final long OWNER_BYTE = Long.MAX_VALUE - 1;

    /** Locked first. It keeps other processes out while the lock on the other byte is renewed. */
    private static final long GUARD_BYTE = Long.MAX_VALUE - 2;

    private static final int MAX_OWNER_BYTES = 4096;

    private final Path path;
    private final RandomAccessFile file;
    private final boolean created;
    private @Nullable FileLock guard;
    private @Nullable FileLock lock;

    /** The content to restore on release; null once the start was accepted. */
    private byte @Nullable [] previous;

    private DirectoryLock(Path path, boolean created) throws IOException {
        this.path = path;
        this.created = created;
        this.file = new RandomAccessFile(path.toFile(), "rw");
    }

    /** Locks the directory, or throws a {@link NodeStartException} that says why it cannot. */
    static DirectoryLock acquire(Path directory, String owner) {
        Path path = directory.resolve(DataLayout.LOCK);
        try {
            boolean created = create(path);
            DataDirectory.OpenFile expected = DataDirectory.OpenFile.of(path);
            DirectoryLock acquired = new DirectoryLock(path, created);
            try {
                acquired.lock(directory, expected, owner);
                return acquired;
            } catch (IOException | RuntimeException failed) {
                acquired.release();
                throw failed;
            }
        } catch (IOException e) {
            throw Failures.unwritable(
                    directory, "the file " + DataLayout.LOCK + " in it cannot be written (" + e + ")", e);
        }
    }

    private static boolean create(Path path) throws IOException {
        try {
            Files.createFile(path, OwnerOnly.file(path));
            return true;
        } catch (FileAlreadyExistsException exists) {
            return false;
        }
    }

    private synchronized void lock(Path directory, DataDirectory.OpenFile expected, String owner) throws IOException {
        guard = relock(null, GUARD_BYTE);
        lock = guard == null ? null : relock(null, OWNER_BYTE);
        byte[] buffer = new byte[MAX_OWNER_BYTES];
        byte[] content = Arrays.copyOf(buffer, Math.max(0, file.read(buffer)));
        if (lock == null) {
            String holder = new String(content, StandardCharsets.UTF_8).strip();
            throw Failures.inUse(
                    directory, "another process (" + (holder.isEmpty() ? "it has not said yet which" : holder) + ")");
        }
        expected.checkInPlace(); // A rejected start may have deleted the file after it was opened here.
        previous = content;
        write((owner + "\n").getBytes(StandardCharsets.UTF_8));
    }

    private @Nullable FileLock relock(@Nullable FileLock held, long position) throws IOException {
        if (held != null) {
            held.release();
        }
        return file.getChannel().tryLock(position, 1, false);
    }

    private void write(byte[] content) throws IOException {
        file.seek(0);
        file.write(content);
        file.setLength(content.length);
    }

    /** Keeps the file and its content after release. */
    synchronized void accept() {
        previous = null;
    }

    /** Locks again. POSIX silently drops the lock when any code in this process opens and closes the file. */
    synchronized void renew() throws IOException {
        if (isOpen() && !FileSync.isWindows()) {
            guard = relock(guard, GUARD_BYTE);
            lock = relock(lock, OWNER_BYTE);
            if (lock == null) {
                throw new IOException("Another process has locked " + path + ". Stop that process");
            }
        }
    }

    boolean isOpen() {
        return file.getChannel().isOpen();
    }

    /** Unlocks. Unless the start was accepted, the file is left as it was found. */
    synchronized void release() {
        try (file) {
            if (previous != null && created) {
                if (FileSync.isWindows()) {
                    file.close(); // Windows deletes no open file, so it cannot delete another process's lock either.
                }
                Files.deleteIfExists(path);
            } else if (previous != null) {
                write(previous);
            }
        } catch (IOException failed) {
            log.warn("Could not clean up {}; the lock is released regardless: {}", path, failed.toString());
        }
    }
}
