package io.raftify.member.consensus;

import org.jspecify.annotations.Nullable;

/** Decides what may pass between this member's engine and those of its peers. Never blocks; any thread may ask. */
public interface PeerRules {

    /**
     * Why this member may say nothing at all, as a clause; null if it may. To be asked again just before an answer leaves:
     * what failed while the answer was made must stop it (guards G2 and G3).
     */
    @Nullable String silence();

    /** Why a peer's request may not be dealt with, as a clause; null if it may. */
    @Nullable String refusalOfIncoming(String peer, PeerMessage request);

    /** Why a request may not be sent to a peer, as a clause; null if it may. */
    @Nullable String refusalOfOutgoing(String peer, PeerMessage request);

    /** Whether this member once had another disk, on which promises may have been that it does not know. */
    boolean lostDisk();
}
