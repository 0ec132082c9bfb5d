package io.raftify.member;

import org.jspecify.annotations.Nullable;

/** The leader as far as this member has applied the log. Thread-safe, and never blocks. */
final class KnownLeader {

    private volatile @Nullable String nodeId;

    /** Null while no leader is known. */
    @Nullable String get() {
        return nodeId;
    }

    void set(@Nullable String nodeId) {
        this.nodeId = nodeId;
    }
}
