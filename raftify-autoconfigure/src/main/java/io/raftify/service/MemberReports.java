package io.raftify.service;

import io.raftify.client.wire.MemberInfo;
import io.raftify.internal.FormatFeature;
import io.raftify.internal.TimedIds;
import io.raftify.node.NodeStatus;
import io.raftify.node.PeerStatus;
import io.raftify.node.ReadUnavailableException;
import io.raftify.node.Role;
import io.raftify.seam.Impairment;
import io.raftify.seam.InternalNode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.util.unit.DataSize;

/** Tells clients which cluster this member belongs to and whether it can serve them. Thread-safe. */
final class MemberReports {

    /** The status is too costly to read for each frame. */
    private static final long CACHE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long BEHIND_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final Duration LEADER_SILENCE = Duration.ofSeconds(5);

    /** A report travels in the headers, which have 8 KiB. */
    private static final int MAX_NAMES = 16;

    private final @Nullable InternalNode node;
    private final ServiceAddresses addresses;
    private final long maxRequestBytes;
    private final Supplier<List<String>> runningQueries;
    private MemberInfo last = MemberInfo.getDefaultInstance();
    private long lastAt = System.nanoTime() - CACHE_NANOS;

    /** An index that a peer had applied at that time. */
    private long goal;

    private long goalAt;

    MemberReports(
            @Nullable InternalNode node,
            ServiceAddresses addresses,
            Supplier<List<String>> runningQueries,
            Environment environment) {
        this.maxRequestBytes = Binder.get(environment)
                .bind("spring.grpc.server.inbound.message.max-size", DataSize.class)
                .map(DataSize::toBytes)
                .orElse(0L);
        this.node = node;
        this.addresses = addresses;
        this.runningQueries = runningQueries;
    }

    /** Null if the application has no member. */
    synchronized @Nullable MemberInfo current() {
        if (node == null) {
            return null;
        }
        long now = System.nanoTime();
        if (now - lastAt >= CACHE_NANOS) {
            last = read(node, now);
            lastAt = now;
        }
        return last;
    }

    private MemberInfo read(InternalNode member, long now) {
        NodeStatus status = member.status();
        long highest = status.peers().stream()
                .map(PeerStatus::appliedIndex)
                .filter(Objects::nonNull)
                .reduce(0L, Math::max);
        if (status.appliedIndex() >= Math.min(goal, highest)) {
            goal = highest;
            goalAt = now;
        }
        String clusterId = Objects.requireNonNullElse(member.clusterId(), "");
        MemberInfo.Builder report = MemberInfo.newBuilder();
        Instant began = TimedIds.createdAt(clusterId);
        if (began != null) {
            report.setClusterAgeMillis(System.currentTimeMillis() - began.toEpochMilli());
        }
        return report.setClusterName(status.clusterName())
                .setClusterId(clusterId)
                .setRecoveredClusterId(Objects.requireNonNullElse(member.recoveredClusterId(), ""))
                .setIndex(Math.max(status.commitIndex(), status.appliedIndex()))
                .setTimeMillis(timeOf(member))
                .setSessions(FormatFeature.CLIENT_SESSIONS.isOn(member.formatLevel()))
                .setLeader(status.role() == Role.LEADER)
                .setMaxRequestBytes(maxRequestBytes)
                .setClusterProblem(clusterProblem(member, status))
                .setProblem(problem(status))
                .setBehind(!status.caughtUp() || now - goalAt > BEHIND_NANOS)
                .addAllRunningQueries(
                        runningQueries.get().stream().limit(MAX_NAMES).toList())
                .addAllMembers(addresses.of(status).limit(MAX_NAMES).toList())
                .build();
    }

    private static String clusterProblem(InternalNode member, NodeStatus status) {
        if (member.isPaused()) {
            return "the cluster is paused after a restore or a recovery";
        }
        return isDiskFull(member, status) ? "the leader is low on disk space" : "";
    }

    /** Such a leader has found no successor with room. */
    private static boolean isDiskFull(InternalNode member, NodeStatus status) {
        String leader = status.leaderId();
        return leader != null && member.impairedMembers().get(leader) == Impairment.LOW_DISK_SPACE;
    }

    private static long timeOf(InternalNode member) {
        try {
            return member.clusterTime().toEpochMilli();
        } catch (ReadUnavailableException notRunning) {
            return 0;
        }
    }

    /** Without the details of the status, which are for operators. */
    private static String problem(NodeStatus status) {
        if (status.failure() != null
                || status.role() == Role.STOPPED
                || status.role() == Role.FAILED
                || status.role() == Role.REMOVED) {
            return "the member does not take part in its cluster";
        }
        if (status.parked() != null) {
            return "the member is parked";
        }
        if (status.leaderId() == null) {
            return "the member knows no leader";
        }
        return status.peers().stream().anyMatch(peer -> peer.nodeId().equals(status.leaderId()) && isSilent(peer))
                ? "the member does not reach its leader"
                : "";
    }

    private static boolean isSilent(PeerStatus peer) {
        Duration silence = peer.lastHeard();
        return !peer.connected() || (silence != null && silence.compareTo(LEADER_SILENCE) > 0);
    }
}
