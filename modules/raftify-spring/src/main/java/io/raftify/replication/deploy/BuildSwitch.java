package io.raftify.replication.deploy;

import io.raftify.node.NodeStatus;
import io.raftify.node.PeerStatus;
import io.raftify.node.RaftNode;
import io.raftify.node.Role;
import io.raftify.node.Standby;
import io.raftify.replication.divergence.Answers;
import io.raftify.replication.divergence.Verification;
import io.raftify.replication.wire.BuildReport;
import io.raftify.replication.wire.StatePosition;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The leader's part in a deployment: it decides commands only with the deciding state, and hands over to the build of the majority. */
final class BuildSwitch {

    private static final Logger log = LoggerFactory.getLogger(BuildSwitch.class);

    private static final long SWITCH_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** How long a leader that was elected against the majority's build tries to hand back. */
    private static final long HAND_BACK_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final Duration RECENTLY = Duration.ofSeconds(3);

    private final RaftNode member;
    private final Supplier<Standby.Host> host;
    private final Builds builds;
    private final Verification verification;
    private final Answers answers;
    private final Confirmation confirmation;
    private final StateCopier copier;

    private volatile long decidedTerm;

    /** Used by the thread that calls {@link #run}, like the next two. */
    private long term;

    private long electedAt;
    private long switchAt = System.nanoTime();

    BuildSwitch(
            RaftNode member,
            Supplier<Standby.Host> host,
            Builds builds,
            Verification verification,
            Answers answers,
            Confirmation confirmation,
            StateCopier copier) {
        this.copier = copier;
        this.member = member;
        this.host = host;
        this.builds = builds;
        this.verification = verification;
        this.answers = answers;
        this.confirmation = confirmation;
    }

    long decidedTerm() {
        return decidedTerm;
    }

    /** Whether this leader's build may decide the commands of its term. Callable from any thread. */
    boolean decides(long leaderTerm) {
        if (decidedTerm != leaderTerm
                && host.get().self().equals(host.get().leader())
                && (!builds.allCanStandBy() || rightfulBuild() == builds.own())) {
            decidedTerm = leaderTerm;
        }
        return decidedTerm == leaderTerm;
    }

    /** The deciding build continues until its switch. Without a known majority, the rules stay as they are. Of two members, either must be able to stop next. */
    private long rightfulBuild() {
        if (answers.lastDecider() == builds.own() && !copier.standsBy()) {
            return builds.own();
        }
        long majority = builds.ofMajority();
        if (majority != 0) {
            return majority;
        }
        long last = builds.all().values().stream()
                .filter(report -> report.getDecidedTerm() > 0)
                .max(Comparator.comparingLong(BuildReport::getDecidedTerm))
                .map(BuildReport::getBuild)
                .orElse(builds.own());
        return host.get().voters().size() > 2 ? last : builds.own();
    }

    /** Whether a majority runs another build, and nothing is known to keep it from taking over. Callable from any thread. */
    boolean isImminent() {
        long majority = builds.ofMajority();
        return majority != 0
                && majority != builds.own()
                && builds.votersOf(majority).stream()
                        .allMatch(id -> builds.of(id).getObstacle().isEmpty());
    }

    /** Takes the next step if this member leads. Returns whether commands wait for a further one. */
    boolean run() {
        NodeStatus status = member.status();
        if (status.role() != Role.LEADER || !answers.leadsIn(status.term())) {
            return false;
        }
        if (term != status.term()) {
            term = status.term();
            electedAt = System.nanoTime();
        }
        if (!decides(term)) {
            // With its own build, this member has only not yet recorded that it leads.
            long rightful = builds.allCanStandBy() ? rightfulBuild() : builds.own();
            List<String> successors = rightful == builds.own() ? List.of() : able(status, rightful);
            long waited = System.nanoTime() - electedAt;
            if (!successors.isEmpty() && waited < HAND_BACK_NANOS) {
                return successors.stream().noneMatch(host.get()::handOverTo);
            }
            if (waited < RECENTLY.toNanos() / 2) {
                // A voter that has just started may have voted before its first report.
                host.get().refreshPeers();
                return true;
            }
            decidedTerm = term;
        }
        if (verification.hasForeignDoubt() || host.get().isStopped()) {
            findState(status);
            return true;
        }
        switchIfOutnumbered(status);
        return false;
    }

    /** The voters of that build that could lead, the one with the least to do first. */
    private List<String> able(NodeStatus status, long build) {
        return status.peers().stream()
                .filter(peer -> peer.voter()
                        && isRunning(peer)
                        && peer.parked() == null
                        && !member.impairedMembers().containsKey(peer.nodeId()))
                .filter(peer -> builds.of(peer.nodeId()).getBuild() == build
                        && !builds.of(peer.nodeId()).getLeaving())
                .sorted(Comparator.<PeerStatus, Boolean>comparing(
                                peer -> builds.of(peer.nodeId()).getStandby())
                        .thenComparing(peer -> Objects.requireNonNullElse(peer.lag(), Long.MAX_VALUE)))
                .map(PeerStatus::nodeId)
                .toList();
    }

    private static boolean isRunning(PeerStatus peer) {
        Duration silence = peer.lastHeard();
        return peer.connected() && peer.role() != Role.FAILED && silence != null && silence.compareTo(RECENTLY) < 0;
    }

    private void switchIfOutnumbered(NodeStatus status) {
        long majority = builds.ofMajority();
        if (majority == 0 || majority == builds.own() || System.nanoTime() - switchAt < 0) {
            return;
        }
        List<String> successors = able(status, majority).stream()
                .filter(id -> builds.of(id).getPrepared())
                .toList();
        if (successors.size() >= builds.quorum()) {
            log.info(
                    "A majority of the voters runs build {} of the application, so {} takes over",
                    Builds.name(majority),
                    successors.get(0));
            // The last results go into the log first.
            verification.appendBarrier().join();
            if (host.get().handOverTo(successors.get(0))) {
                switchAt = System.nanoTime() + SWITCH_PAUSE_NANOS;
            }
        }
    }

    private void findState(NodeStatus status) {
        List<String> running = status.peers().stream()
                .filter(BuildSwitch::isRunning)
                .map(PeerStatus::nodeId)
                .toList();
        boolean comparable = verification.contradiction() == null && !host.get().isStopped();
        if (comparable && running.stream().anyMatch(confirmation::compareWith)) {
            return;
        }
        Map<String, StatePosition> positions = survey(status);
        String heir = positions == null ? null : Succession.heir(status.nodeId(), positions, answers.lastDecider());
        if (heir == null) {
            return;
        }
        if (!heir.equals(status.nodeId())) {
            host.get().handOverTo(heir);
        } else if (verification.acceptUnlessBeyond(
                Objects.requireNonNull(positions).getOrDefault(heir, position()).getSeen())) {
            log.info("No voter has more of the previous build's state than this leader, whose state therefore counts");
            host.get().forgetChanges();
        }
    }

    /** The positions of all voters that have not diverged; null unless each has seen the whole log. */
    private @Nullable Map<String, StatePosition> survey(NodeStatus status) {
        StatePosition own = position();
        Map<String, StatePosition> positions = new TreeMap<>(Map.of(status.nodeId(), own));

        for (PeerStatus peer : status.peers()) {
            if (peer.voter() && !member.divergedPeers().contains(peer.nodeId())) {
                StatePosition theirs = Succession.ask(host.get(), peer.nodeId());
                if (theirs == null || theirs.getSeen() < own.getSeen()) {
                    return null;
                }
                positions.put(peer.nodeId(), theirs);
            }
        }
        return positions;
    }

    /** Callable from any thread. */
    StatePosition position() {
        // First, so that the other fields cover at least these entries.
        NodeStatus status = member.status();
        boolean stopped = host.get().isStopped();
        Verification.Contradiction found = verification.contradiction();
        // A snapshot that this build could not read may hold more than the state does.
        long held = stopped ? Math.max(status.appliedIndex(), status.snapshotIndex()) : Long.MAX_VALUE;
        return StatePosition.newBuilder()
                .setSeen(stopped ? status.commitIndex() : status.appliedIndex())
                .setVerified(Math.min(held, verification.verifiedThrough()))
                .setContradictedAt(found != null ? found.index() : copier.hasDiffered() ? Long.MAX_VALUE : 0)
                .setStopped(stopped || found != null)
                .setBuild(builds.own())
                .build();
    }
}
