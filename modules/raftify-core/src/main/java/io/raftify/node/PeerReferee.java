package io.raftify.node;

/**
 * The reports that members exchange about their states. Thread-safe, and no method blocks.
 *
 * <p>This part of a {@link Referee} is not in the supported API.
 *
 * @since 0.1.0
 */
public interface PeerReferee {

    /** What this member tells its peers about its state. */
    default byte[] report() {
        return new byte[0];
    }

    /** A peer's {@link #report} has arrived. The report of an earlier release is empty. */
    default void heard(String peer, byte[] report) {}
}
