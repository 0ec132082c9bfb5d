package io.raftify.engine;

import io.raftify.storage.MemberStore;
import java.nio.ByteBuffer;
import java.time.Duration;

/**
 * Stores the length of this member's {@link LeaderPromise}, so that a restart with a shorter election timeout still keeps a promise that
 * was given just before it. Earlier releases ignore the record. A failed write puts the store into its failed state.
 */
record PromiseRecord(MemberStore store, Duration electionTimeout) {

    private static final String NAME = "promise";

    /** The longest promise that may be in force from before the start. Call before the first append is answered. */
    Duration raise() {
        Duration stored = stored();
        if (stored.compareTo(electionTimeout) >= 0) {
            return stored;
        }
        write();
        return electionTimeout;
    }

    /** Call when the result of {@link #raise} has passed since the start. */
    void lower() {
        if (stored().compareTo(electionTimeout) > 0) {
            write();
        }
    }

    private Duration stored() {
        byte[] stored = store.record(NAME);
        return stored == null || stored.length != Long.BYTES
                ? Duration.ZERO
                : Duration.ofNanos(ByteBuffer.wrap(stored).getLong());
    }

    private void write() {
        store.keep(
                NAME,
                ByteBuffer.allocate(Long.BYTES)
                        .putLong(electionTimeout.toNanos())
                        .array());
    }
}
