package io.raftify.node;

import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link StateSnapshot} wrote, on this member's disk. It may be read as often as needed, so that a state machine
 * can look it through before it changes anything, without holding it in memory.
 */
@FunctionalInterface
public interface StoredSnapshot {

    /** The bytes from their beginning. The caller closes the stream. */
    InputStream open() throws IOException;

    /**
     * The tables as they were at this snapshot. They replace the previous ones if {@link StateMachine#restore} returns
     * normally, and changes to them are discarded otherwise. Null if the snapshot does not come from a member.
     */
    default @Nullable StateTables tables() {
        return null;
    }

    /**
     * The {@linkplain RaftNode#formatLevel() format level} at this snapshot; 1 if it does not come from a member.
     *
     * @since 0.1.0
     */
    default int formatLevel() {
        return 1;
    }

    /**
     * For a copy that a standby has asked for, the tables that the bytes refer to. {@link #tables()} are then the ones in use, and
     * changes to those that exist are not undone by a failure. Null for any other snapshot.
     *
     * @since 0.1.0
     */
    default @Nullable PeerTables peerTables() {
        return null;
    }
}
