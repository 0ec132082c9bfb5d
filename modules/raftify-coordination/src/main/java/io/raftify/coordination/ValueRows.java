package io.raftify.coordination;

import io.raftify.coordination.ValueSpace.Row;
import org.jspecify.annotations.Nullable;

/** The rows of one adapter, in the heap or on disk. Times are cluster time in epoch milliseconds. */
interface ValueRows {

    /** Null if the row is absent or has expired. */
    @Nullable Row get(String key, long now);

    /**
     * Stores a row, or returns false if a limit is reached.
     *
     * @param evictBefore at the limit, rows without an expiry that were written before this time may be dropped
     */
    boolean put(String key, Row row, long now, long evictBefore);

    void remove(String key);
}
