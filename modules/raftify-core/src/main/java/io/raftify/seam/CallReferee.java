package io.raftify.seam;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What the leader asks before it appends an entry or answers a read. Thread-safe, and no method blocks.
 *
 * @since 0.1.0
 */
public interface CallReferee {

    /** Why this member may not append commands in that term, without a final period; null if it may. */
    default @Nullable String refusal(long term) {
        return null;
    }

    /** Why this command is disabled or must wait for the end of a pause, without a final period; null if it is not. */
    default @Nullable String rejection(ByteBuffer command) {
        return null;
    }

    /** The same object at every call. */
    default WorkReferee workload() {
        return WorkReferee.UNIFORM;
    }

    /** The note for the next entry that this leader appends; empty for none. */
    default byte[] note() {
        return new byte[0];
    }

    /** The leader has sent its {@link #note} with a read index. Called before any read gets that index. */
    default void leaderAnswered(byte[] note) {}
}
