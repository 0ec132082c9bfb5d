package io.raftify.storage.table;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** A sorted, transactional map of blocks. One thread writes at a time; any thread may read or close. */
public interface BlockFile extends AutoCloseable {

    /** The largest value that fits one page. Every value is longer than half of this. */
    int blockBytes();

    /** The first entry whose key is not less than the given one, as unsigned bytes; null if there is none. */
    Map.@Nullable Entry<byte[], byte[]> ceiling(byte[] key) throws IOException;

    /**
     * As {@link #ceiling(byte[])}, but may copy the value into the buffer instead of allocating an array for it.
     *
     * @return an entry whose value begins at the start of its array, and ends at its limit
     */
    default Map.@Nullable Entry<byte[], ByteBuffer> ceiling(byte[] key, byte[] buffer) throws IOException {
        Map.Entry<byte[], byte[]> found = ceiling(key);
        return found == null ? null : Map.entry(found.getKey(), ByteBuffer.wrap(found.getValue()));
    }

    /**
     * Commits one transaction, which every later read sees.
     *
     * @param removed keys that must exist
     * @param added entries to store afterwards, possibly under removed keys
     * @throws NoSpaceException if nothing changed and the write may be retried
     */
    void write(List<byte[]> removed, SortedMap<byte[], byte[]> added) throws IOException;

    /** The size as of the last commit; {@link Space#NONE} unless this is a file that is open for writing. Never blocks. */
    default Space space() {
        return Space.NONE;
    }

    /** How many bytes of rows one {@link #write} may add without filling the disk. May block. */
    default long writableBytes() {
        return Long.MAX_VALUE;
    }

    /** Waits for operations in progress; later ones throw. Idempotent. */
    @Override
    void close();

    /**
     * The disk space of a block file.
     *
     * @param freeBytes approximately the part of {@code fileBytes} in free pages, which later writes reuse
     */
    record Space(long fileBytes, long freeBytes) {
        public static final Space NONE = new Space(0, 0);
    }

    /** The disk is full. */
    final class NoSpaceException extends IOException {
        private static final long serialVersionUID = 1L;

        public NoSpaceException(String message, Throwable cause) {
            super(message, cause);
        }
    }
}
