package io.raftify.storage.lmdb;

import io.raftify.storage.AddressSpaceException;
import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.lmdbjava.LmdbNativeException;

/** How LMDB 0.9 differs between operating systems. */
class Platform {

    static final Platform CURRENT = new Platform(System.getProperty("os.name", ""));

    private static final int EIO = 5;
    private static final int ENOMEM = 12;
    private static final int ENOSPC = 28;
    private static final int EDQUOT_ON_LINUX = 122;
    private static final int EDQUOT_ON_MACOS = 69;
    private static final int ERROR_NOT_ENOUGH_MEMORY = 8;
    private static final int ERROR_HANDLE_DISK_FULL = 39;
    private static final int ERROR_DISK_FULL = 112;
    private static final long NEARLY_FULL_BYTES = 1L << 20;

    private final boolean windows;
    private final boolean macOs;

    Platform(String osName) {
        this.windows = osName.startsWith("Windows");
        this.macOs = osName.startsWith("Mac");
    }

    /** Whether LMDB sets the length of the file to the size of the map, which takes that much disk space. */
    final boolean allocatesMap() {
        return windows;
    }

    final boolean isDiskFull(Throwable failure, Path file) {
        return failure instanceof LmdbNativeException lmdb && isDiskFull(lmdb.resultCode(), file);
    }

    final boolean isDiskFull(int code, Path file) {
        if (code == EIO) {
            // LMDB reports a short write as EIO.
            return usableSpace(file) < NEARLY_FULL_BYTES;
        }
        return windows
                ? code == ERROR_DISK_FULL || code == ERROR_HANDLE_DISK_FULL
                : code == ENOSPC || code == (macOs ? EDQUOT_ON_MACOS : EDQUOT_ON_LINUX);
    }

    final boolean isOutOfMemory(Throwable failure) {
        return failure instanceof LmdbNativeException lmdb
                && (lmdb.resultCode() == ENOMEM || (windows && lmdb.resultCode() == ERROR_NOT_ENOUGH_MEMORY));
    }

    /** @param alternative another remedy, as a clause that starts with a space; may be empty */
    static AddressSpaceException outOfAddressSpace(Path file, long mapSize, String alternative, Throwable cause) {
        return new AddressSpaceException(
                "The process has too little address space or memory for LMDB's map of " + (mapSize >> 20) + " MiB of "
                        + file + ". Raise its limit (ulimit -v, or LimitAS in systemd)" + alternative
                        + ", then restart the member.",
                cause);
    }

    /** Makes a commit durable. On macOS, LMDB's {@code fsync} leaves it in the drive's cache, which the JDK's {@code F_FULLFSYNC} flushes. */
    final void completeSync(Path file) throws IOException {
        if (macOs) {
            force(file);
        }
    }

    long usableSpace(Path file) {
        return file.toFile().getUsableSpace();
    }

    void force(Path file) throws IOException {
        // Unlike a FileChannel, this one ignores interrupts.
        try (AsynchronousFileChannel channel = AsynchronousFileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.force(false);
        }
    }
}
