package io.raftify.engine;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.Replicators;
import com.alipay.sofa.jraft.entity.PeerId;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Transfers the leadership of a member that has not applied the first entry of its term. The engine treats that entry as a membership
 * change in progress, and refuses a transfer for as long as a query or a replay holds up the apply thread. Thread-safe.
 */
final class EarlyHandOver {

    private record Attempt(long term, long deadline) {}

    private final NodeImpl node;
    private final Duration timeout;
    private volatile @Nullable Attempt attempt;

    EarlyHandOver(NodeImpl node, Duration timeout) {
        this.node = node;
        this.timeout = timeout;
    }

    /** Returns whether the peer is asked to take over. */
    boolean begin(PeerId peer, long term) {
        attempt = new Attempt(term, System.nanoTime() + timeout.toNanos());
        if (!node.getCurrentConf().contains(peer)
                || !Replicators.handOver(node, peer, EngineInternals.log(node).getLastLogIndex())) {
            attempt = null;
        }
        return attempt != null;
    }

    /** The leader must append nothing while this is true, or the peer's log would be too short to win. */
    boolean isInProgress(long term) {
        Attempt current = attempt;
        return current != null && current.term() == term && System.nanoTime() - current.deadline() < 0;
    }
}
