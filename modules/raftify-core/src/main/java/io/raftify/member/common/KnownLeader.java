package io.raftify.member.common;

import org.jspecify.annotations.Nullable;

/** The leader as far as this member has applied the log, or as its peers say while it is stuck. Thread-safe, and never blocks. */
public final class KnownLeader {

    private volatile @Nullable String nodeId;

    /** Null while no leader is known. */
    public @Nullable String get() {
        return nodeId;
    }

    public void set(@Nullable String nodeId) {
        this.nodeId = nodeId;
    }
}
