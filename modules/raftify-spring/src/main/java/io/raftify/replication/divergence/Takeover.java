package io.raftify.replication.divergence;

import io.raftify.node.ClusterChange;
import io.raftify.node.NodeStatus;
import io.raftify.node.PeerStatus;
import io.raftify.node.RaftNode;
import io.raftify.node.Role;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's part in a change of the deciding build. It hands over once a majority runs another build, and it takes no commands
 * until its own state is verified. Used by the comparing thread.
 */
final class Takeover {

    private static final Logger log = LoggerFactory.getLogger(Takeover.class);

    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long WARNING_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** How long other values from the same build hold commands back. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final Duration SWITCH_TIMEOUT = Duration.ofSeconds(10);

    /** A successor with a longer backlog would keep commands waiting. */
    private static final long MAX_SUCCESSOR_LAG = 1_000;

    private final RaftNode member;
    private final Verification verification;
    private final PeerVersions versions;

    private volatile List<String> missing = List.of();
    private volatile boolean overdue;
    private long term;
    private long since;
    private long pause;
    private long requestAt;
    private long switchAt = System.nanoTime();
    private long snapshotAt = System.nanoTime();

    Takeover(RaftNode member, Verification verification, PeerVersions versions) {
        this.member = member;
        this.verification = verification;
        this.versions = versions;
    }

    /** Callable from any thread. */
    String reason() {
        List<String> members = missing;
        return "it applied commands that other code or settings decided, and its state is not verified yet. "
                + (members.isEmpty() ? "Wait for the comparison" : "Start or unpark " + String.join(", ", members))
                + ", or accept this state with 'raftify trust' on the leader";
    }

    /** Callable from any thread. */
    @Nullable String warning() {
        return overdue && verification.isUnverified() ? "This leader takes no commands: " + reason() + "." : null;
    }

    /**
     * Ends the wait of an unverified leader if no voter is left to ask, and otherwise asks for digests.
     *
     * @param leads whether this member leads, and has applied the entries of its predecessors
     * @param agreeing this member and the peers that had the same state after its last command; empty until it has a digest of that
     */
    void check(NodeStatus status, boolean leads, Set<String> agreeing, boolean mayProceed) {
        if (!leads || !verification.isUnverified()) {
            missing = List.of();
            overdue = false;
            term = 0;
            return;
        }
        long now = System.nanoTime();
        if (term != status.term()) {
            term = status.term();
            since = requestAt = now;
            pause = FIRST_PAUSE_NANOS;
        }
        Set<String> diverged = member.divergedPeers();
        List<PeerStatus> unheard = status.peers().stream()
                .filter(peer -> peer.voter() && !agreeing.contains(peer.nodeId()) && !diverged.contains(peer.nodeId()))
                .toList();
        missing = unheard.stream()
                .filter(peer -> !peer.connected() || peer.parked() != null)
                .map(PeerStatus::nodeId)
                .toList();
        boolean nobodyElseReports = unheard.size() == missing.size() || now - since > PATIENCE_NANOS;
        if (mayProceed && (unheard.isEmpty() || (!verification.isSuspect() && nobodyElseReports))) {
            proceed();
            return;
        }
        if (now - since > WARNING_NANOS && !overdue) {
            overdue = true;
            log.warn("{}", warning());
        }
        if (now - requestAt >= 0 && (agreeing.isEmpty() || unheard.size() > missing.size())) {
            requestAt = now + pause;
            pause = Math.min(2 * pause, LONGEST_PAUSE_NANOS);
            var unused = verification.request(true);
        }
    }

    /** No voter is left that could contradict this state. */
    private void proceed() {
        String mismatch = verification.mismatch();
        if (mismatch != null) {
            log.warn(
                    "This leader continues although {}, because no running voter has reported the state of that leader",
                    mismatch);
        }
        verification.accept();
    }

    /**
     * Hands over to the build of the majority while this member can still verify it. Otherwise its failure would stop the cluster.
     *
     * @param takesPart whether a peer's release verifies its state
     */
    void switchIfOutnumbered(NodeStatus status, Predicate<String> takesPart) {
        if (status.role() != Role.LEADER || verification.isUnverified() || System.nanoTime() - switchAt < 0) {
            return;
        }
        List<PeerStatus> voters =
                status.peers().stream().filter(PeerStatus::voter).toList();
        Map<Long, List<PeerStatus>> byBuild = voters.stream()
                .filter(peer -> peer.role() == Role.FOLLOWER && peer.parked() == null && lag(peer) <= MAX_SUCCESSOR_LAG)
                .filter(peer -> versions.otherBuild(peer.nodeId()) != 0 && takesPart.test(peer.nodeId()))
                .collect(Collectors.groupingBy(peer -> versions.otherBuild(peer.nodeId())));
        byBuild.values().stream()
                .filter(peers -> peers.size() > (voters.size() + 1) / 2)
                .flatMap(List::stream)
                .min(Comparator.comparingLong(Takeover::lag))
                .ifPresent(peer -> handOver(peer.nodeId()));
    }

    /** Writes a snapshot after a change of build. Otherwise a crash, however much later, would make this member doubt its state again. */
    void keepVerification() {
        if (verification.needsSnapshot() && System.nanoTime() - snapshotAt >= 0) {
            snapshotAt = System.nanoTime() + LONGEST_PAUSE_NANOS;
            if (member.warnings().containsKey("replayUnchecked")) {
                // That warning's way back needs the log.
                return;
            }
            var unused = member.snapshot().exceptionally(failure -> {
                log.debug("No snapshot of the verified state yet", failure);
                return 0L;
            });
        }
    }

    private static long lag(PeerStatus peer) {
        Long lag = peer.lag();
        return lag == null ? Long.MAX_VALUE : lag;
    }

    private void handOver(String successor) {
        switchAt = System.nanoTime() + SWITCH_TIMEOUT.toNanos();
        log.info("A majority of the voters runs another build of the application, so {} takes over", successor);
        // The last results go into the log first.
        var unused = verification
                .request(false)
                .thenCompose(noted -> member.change(ClusterChange.lead(successor), SWITCH_TIMEOUT))
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        log.info("{} did not take over: {}", successor, failure.getMessage());
                    }
                });
    }
}
