package io.raftify.client;

import io.raftify.client.wire.ClientInfo;
import io.raftify.client.wire.MemberInfo;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The one cluster that a client calls: that of its first answer, unless the name is wrong. Thread-safe. */
final class ClusterBinding {

    private static final System.Logger log = System.getLogger(ClusterBinding.class.getName());

    private volatile ClientInfo expected;
    private volatile boolean bound;

    /** The name is empty for any. */
    ClusterBinding(String name) {
        this.expected = ClientInfo.newBuilder().setClusterName(name).build();
    }

    ClientInfo expected() {
        return expected;
    }

    /** Whether a member of the cluster has sent a report. */
    boolean isBound() {
        return bound;
    }

    /**
     * Returns why the member must not be called; null if it belongs to the cluster.
     *
     * @param others the client's other addresses
     * @param listed how many addresses the client was given
     */
    synchronized @Nullable String refusal(
            MemberInfo member, boolean isListed, Supplier<List<Connection>> others, int listed) {
        String name = expected.getClusterName();
        String id = expected.getClusterId();
        if (!name.isEmpty() && !name.equals(member.getClusterName())) {
            return "it belongs to the cluster '" + member.getClusterName() + "', but this client calls '" + name
                    + "'. Correct the client's addresses";
        }
        if (bound && id.equals(member.getClusterId())) {
            return null;
        }
        if (!id.isEmpty()) {
            if (member.getClusterId().isEmpty()) {
                return "it has not joined the cluster '" + name + "'";
            }
            if (!isSuccessor(member, isListed, others.get(), listed)) {
                return "it belongs to another cluster named '" + name
                        + "'. Correct the client's addresses, or restart the client if that cluster has replaced its own";
            }
            log.log(
                    System.Logger.Level.WARNING,
                    "The cluster '" + name
                            + "' was restored, recovered or replaced, and this client now calls the new one."
                            + " If that is not intended, stop the client, and give each cluster its own raftify.cluster.name.");
        }
        expected = ClientInfo.newBuilder()
                .setClusterName(member.getClusterName())
                .setClusterId(member.getClusterId())
                .build();
        bound = true;
        return null;
    }

    /** One reassigned address must not be mistaken for a restore, even while the client's cluster is down. */
    private boolean isSuccessor(MemberInfo member, boolean isListed, List<Connection> others, int listed) {
        if (others.stream().anyMatch(Connection::isHealthy)) {
            return false;
        }
        long agreeing = others.stream()
                .filter(other -> other.isListed() && other.clusterId().equals(member.getClusterId()))
                .count();
        return member.getRecoveredClusterId().equals(expected.getClusterId())
                || (isListed && agreeing + 1 > listed / 2);
    }
}
