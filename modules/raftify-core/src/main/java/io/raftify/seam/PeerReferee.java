package io.raftify.seam;

import org.jspecify.annotations.Nullable;

/**
 * The reports that members exchange about their states. Thread-safe, and no method blocks.
 *
 * @since 0.1.0
 */
public interface PeerReferee {

    /** What this member tells its peers about its state. */
    default byte[] report() {
        return new byte[0];
    }

    /** A peer's {@link #report} has arrived, and {@link #refusalOf} has accepted it. */
    default void heard(String peer, byte[] report) {}

    /**
     * Why this member must not work with a peer that sends this {@link #report}; null if it may.
     *
     * @return the rest of a sentence whose subject is the peer, followed by the remedy
     */
    default @Nullable String refusalOf(byte[] report) {
        return null;
    }

    /** Why this member must not work with any peer, as a clause that is followed by the remedy; null if it may. */
    default @Nullable String refusalOfPeers() {
        return null;
    }
}
