package io.raftify.actuate;

import io.raftify.node.NodeStatus;
import io.raftify.node.PeerStatus;
import io.raftify.node.Role;
import io.raftify.seam.Impairment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The voters as one member sees them. Internal to raftify.
 *
 * @param available the voters that are reachable and vote
 * @param healthy those of them that also have disk space
 */
public record Quorum(int voters, int available, int healthy) {

    /** The warning of a member that waits to be added. Its peer list says nothing about the cluster's voters. */
    public static final String NOT_A_MEMBER = "notAMember";

    /** Peers report once a second. A frozen or partitioned one keeps its connection for much longer. */
    private static final Duration MAX_SILENCE = Duration.ofSeconds(5);

    /** Returns null if the member takes no part in the cluster, and so cannot tell. */
    public static @Nullable Quorum of(NodeStatus status, Map<String, Impairment> impaired) {
        if (!takesPart(status)) {
            return null;
        }
        List<PeerStatus> peers =
                status.peers().stream().filter(PeerStatus::voter).toList();
        List<String> self = status.role() == Role.LEARNER ? List.of() : List.of(status.nodeId());
        List<String> available = Stream.concat(
                        self.stream(),
                        peers.stream().filter(Quorum::isAvailable).map(PeerStatus::nodeId))
                .filter(id -> impaired.get(id) != Impairment.REJOINING)
                .toList();
        long healthy =
                available.stream().filter(id -> !impaired.containsKey(id)).count();
        return new Quorum(self.size() + peers.size(), available.size(), (int) healthy);
    }

    static boolean takesPart(NodeStatus status) {
        return !isOut(status.role());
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

    /** How many more voters may fail; negative without a quorum that can store commands. */
    public int failuresTolerated() {
        return healthy - needed();
    }
}
