package io.raftify.engine;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.State;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Read indexes that need no thread of the engine. Nothing here waits for the engine's lock, which is held while a term is stored, so callers
 * and transport threads may use it. When it declines, the read goes through the engine.
 */
final class DirectReads {

    private final String self;
    private final NodeImpl node;
    private final LeaderLease lease;

    DirectReads(String self, NodeImpl node, LeaderLease lease) {
        this.self = self;
        this.node = node;
        this.lease = lease;
    }

    /** The commit index if this member holds the lease, or else -1. */
    long leasedIndex() {
        Set<String> others = otherVoters();
        return others != null && lease.holds(others) ? EngineInternals.commitIndex(node) : -1;
    }

    /** Null unless this member is the leader and a voter, and the engine's lock is free. */
    private @Nullable Set<String> otherVoters() {
        Set<String> voters = node.getNodeState() == State.STATE_LEADER ? EngineInternals.votersIfUnlocked(node) : null;
        if (voters == null) {
            return null;
        }
        Set<String> others = new HashSet<>(voters);
        return others.remove(self) ? others : null;
    }
}
