package io.raftify.replication;

import io.raftify.node.NodeStatus;
import io.raftify.node.PeerStatus;
import io.raftify.node.Role;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/** Gives the status of a single member some peers. */
@NullMarked
public final class TestStatus {

    private TestStatus() {}

    public static UnaryOperator<NodeStatus> with(boolean caughtUp, List<PeerStatus> peers) {
        return status -> new NodeStatus(
                status.nodeId(),
                status.clusterName(),
                status.role(),
                status.term(),
                status.leaderId(),
                status.firstIndex(),
                status.lastIndex(),
                status.commitIndex(),
                status.appliedIndex(),
                status.snapshotIndex(),
                status.snapshotFailures(),
                status.snapshotFailure(),
                status.elections(),
                caughtUp,
                peers,
                status.storage(),
                status.failure(),
                status.parked());
    }

    public static PeerStatus peer(String name, boolean heard) {
        return new PeerStatus(
                name,
                true,
                name + ":9090",
                heard,
                heard ? Role.FOLLOWER : null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null);
    }
}
