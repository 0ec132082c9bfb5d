package io.raftify.actuate;

import io.raftify.node.NodeStatus;
import io.raftify.node.PeerStatus;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Whether a member can serve: it is caught up, knows a leader, and its build of the application knows what is in the log.
 *
 * @param reason in plain words, also when it is ready
 */
public record Readiness(boolean ready, String reason) {

    /** Judges by the member's own view. */
    public static Readiness of(NodeStatus status) {
        if (status.failure() != null) {
            return new Readiness(false, "the member stopped taking part: " + status.failure());
        }
        return switch (status.role()) {
            case STOPPED -> new Readiness(false, "the member is not running");
            case REMOVED -> new Readiness(false, "the member was removed from the cluster: stop it");
            case FAILED -> new Readiness(false, "the member stopped taking part");
            default -> ofRunning(status);
        };
    }

    private static Readiness ofRunning(NodeStatus status) {
        if (status.parked() != null) {
            return new Readiness(
                    false, "the member is parked after index " + status.appliedIndex() + ": " + status.parked());
        }
        if (status.leaderId() == null) {
            return new Readiness(false, withoutLeader(status));
        }
        if (!status.caughtUp() && status.storage().full() != null) {
            return new Readiness(
                    false,
                    "behind leader " + status.leaderId() + " and low on disk space: "
                            + status.storage().full() + ". Free some space, or lower raftify.storage.min-free-space");
        }
        if (!status.caughtUp()) {
            String deployment = status.appliedIndex() < highestCommit(status)
                    ? ""
                    : ". During a deployment, it also waits until its build can take over; 'raftify members' says for what";
            return new Readiness(
                    false,
                    "catching up with leader " + status.leaderId() + ": applied " + status.appliedIndex() + " of "
                            + highestCommit(status) + " entries" + deployment);
        }
        String role = status.nodeId().equals(status.leaderId())
                ? "leader"
                : status.role().name().toLowerCase(Locale.ROOT) + " of " + status.leaderId();
        return new Readiness(true, role + " in term " + status.term());
    }

    /** A member that waits for a snapshot knows the cluster's commit index only from its peers' reports. */
    private static long highestCommit(NodeStatus status) {
        return status.peers().stream()
                .map(PeerStatus::commitIndex)
                .filter(Objects::nonNull)
                .reduce(Math.max(status.commitIndex(), status.appliedIndex()), Math::max);
    }

    private static String withoutLeader(NodeStatus status) {
        String peers = status.peers().stream().map(Readiness::describe).collect(Collectors.joining("; "));
        return "no leader of cluster '" + status.clusterName() + "' is known" + (peers.isEmpty() ? "" : ": " + peers)
                + waitingForAll(status);
    }

    /** A member whose disk is empty promises nothing before it has heard from every other. */
    private static String waitingForAll(NodeStatus status) {
        List<String> unheard = status.peers().stream()
                .filter(peer -> peer.lastHeard() == null)
                .map(PeerStatus::nodeId)
                .toList();
        boolean empty = status.term() == 0 && status.lastIndex() == 0 && status.snapshotIndex() == 0;
        return empty && !unheard.isEmpty() && status.storage().directory() != null
                ? ". This member's disk is empty, so it takes no part before it has heard from "
                        + String.join(", ", unheard)
                        + ". All must run at a cluster's first start, and for a member that lost its disk"
                : "";
    }

    private static String describe(PeerStatus peer) {
        String where = peer.nodeId() + " at " + peer.address();
        if (peer.connected()) {
            return where + " is connected"
                    + (peer.role() != null ? " as " + peer.role().name().toLowerCase(Locale.ROOT) : "");
        }
        return where + " is not reachable" + (peer.lastError() != null ? ": " + peer.lastError() : "");
    }
}
