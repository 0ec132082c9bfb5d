package io.raftify.actuate;

import io.raftify.node.NodeStatus;
import io.raftify.node.PeerStatus;
import io.raftify.node.Role;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The voters as one member sees them. Internal to raftify. */
public record Quorum(int voters, int available) {

    /** Peers report once a second. A frozen or partitioned one keeps its connection for much longer. */
    private static final Duration MAX_SILENCE = Duration.ofSeconds(5);

    /** Returns null if the member takes no part in the cluster, and so cannot tell. */
    public static @Nullable Quorum of(NodeStatus status) {
        if (isOut(status.role())) {
            return null;
        }
        int self = status.role() == Role.LEARNER ? 0 : 1;
        List<PeerStatus> others =
                status.peers().stream().filter(PeerStatus::voter).toList();
        return new Quorum(
                self + others.size(),
                self + (int) others.stream().filter(Quorum::isAvailable).count());
    }

    /** Whether the peer is connected, answers and takes part. */
    public static boolean isAvailable(PeerStatus peer) {
        Duration silence = peer.lastHeard();
        return peer.connected() && !isOut(peer.role()) && silence != null && silence.compareTo(MAX_SILENCE) < 0;
    }

    private static boolean isOut(@Nullable Role role) {
        return role == Role.STOPPED || role == Role.FAILED || role == Role.REMOVED;
    }

    public int needed() {
        return voters / 2 + 1;
    }

    /** How many more voters may fail; negative without a quorum. */
    public int failuresTolerated() {
        return available - needed();
    }
}
