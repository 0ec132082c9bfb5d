package io.raftify.client;

import io.raftify.client.wire.ClientInfo;
import io.raftify.client.wire.MemberInfo;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The one cluster that a client calls: that of its first answer, unless the name is wrong. Thread-safe. */
final class ClusterBinding {

    private static final System.Logger log = System.getLogger(ClusterBinding.class.getName());

    /** A balancer may have a stray member among the right ones, so a replacement must answer on several connections in a row. */
    private static final long REPLACEMENT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final int REPLACEMENT_ANSWERS = 4;

    private static final String TO_FOLLOW =
            ". To call that cluster instead, restart the client or set raftify.client.follow-other-cluster=true";

    private final ClientOptions options;
    private volatile ClientInfo expected;
    private volatile boolean bound;
    private volatile boolean sessions;
    private final AtomicInteger replacements = new AtomicInteger();

    /** The other cluster of the same name that has given every answer since then, and how many. */
    private String candidate = "";

    private long candidateSince;
    private int candidateAnswers;

    /** When the client's cluster last reported that it serves, or first answered. */
    private long servedAt;

    ClusterBinding(ClientOptions options) {
        this.options = options;
        this.expected =
                ClientInfo.newBuilder().setClusterName(options.clusterName).build();
    }

    ClientInfo expected() {
        return expected;
    }

    /** If so, a member that sends no report runs too old a release to belong to the cluster. */
    boolean hasSessions() {
        return sessions;
    }

    /** How often the client has followed its cluster to one that may not have its log. */
    int replacements() {
        return replacements.get();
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
        boolean anyName = options.followOtherCluster && options.clusterName.isEmpty();
        if (!name.isEmpty() && !name.equals(member.getClusterName()) && !anyName) {
            return "it belongs to the cluster '" + member.getClusterName() + "', but this client calls '" + name
                    + "'. Correct the client's addresses" + (options.clusterName.isEmpty() ? TO_FOLLOW : "");
        }
        if (bound && id.equals(member.getClusterId())) {
            if (member.getSessions()) {
                sessions = true;
            }
            if (member.getProblem().isEmpty()) {
                candidate = "";
                servedAt = System.nanoTime();
            }
            return null;
        }
        if (!id.isEmpty()) {
            if (member.getClusterId().isEmpty()) {
                return "it has not joined the cluster '" + name + "'";
            }
            if (!isSuccessor(member, isListed, others.get(), listed)) {
                return "it belongs to another cluster named '" + name + "'. Correct the client's addresses" + TO_FOLLOW;
            }
            if (!member.getRecoveredClusterId().equals(id)) {
                replacements.incrementAndGet();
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
        sessions = member.getSessions();
        servedAt = System.nanoTime();
        bound = true;
        return null;
    }

    /** One reassigned address must not be mistaken for a restore, even while the client's cluster is down. */
    private boolean isSuccessor(MemberInfo member, boolean isListed, List<Connection> others, int listed) {
        if (options.followOtherCluster && isListed) {
            // A member of the client's cluster that only lacks a leader is no reason to leave.
            return others.stream().filter(Connection::isListed).noneMatch(Connection::isReachable);
        }
        if (!candidate.equals(member.getClusterId())) {
            candidate = member.getClusterId();
            candidateSince = System.nanoTime();
            candidateAnswers = 0;
        }
        boolean steady =
                ++candidateAnswers >= REPLACEMENT_ANSWERS && System.nanoTime() - candidateSince >= REPLACEMENT_NANOS;
        if (others.stream().anyMatch(Connection::isHealthy)) {
            return false;
        }
        long agreeing = others.stream()
                .filter(other -> other.isListed() && other.clusterId().equals(member.getClusterId()))
                .count();
        return member.getRecoveredClusterId().equals(expected.getClusterId())
                || (steady && isListed && agreeing + 1 > listed / 2 && beganAfterOwnServed(member));
    }

    /** A cluster that existed while the client's own served is another environment. */
    private boolean beganAfterOwnServed(MemberInfo member) {
        return member.hasClusterAgeMillis()
                && member.getClusterAgeMillis() <= TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - servedAt);
    }
}
