package io.raftify.replication.deploy;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.RaftNode;
import io.raftify.node.Standby;
import io.raftify.node.UnsupportedEntryException;
import io.raftify.replication.divergence.Answers;
import io.raftify.replication.divergence.Verification;
import io.raftify.replication.wire.LeaderNote;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a standby current. Once this member has differed from another build, it stops before each of that build's commands, and takes the
 * state from a peer instead. Thread-safe.
 */
final class StateCopier {

    private static final Logger log = LoggerFactory.getLogger(StateCopier.class);

    /** Between copies that no read waits for. They serve stale queries, and keep the last copy before a switch short. */
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Such copies take at most about a tenth of the time. */
    private static final int PAUSE_PER_COPY = 10;

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long OVERDUE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Outlasts an election. */
    private static final long STRANDED_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final RaftNode member;
    private final Supplier<Standby.Host> host;
    private final Builds builds;
    private final Verification verification;
    private final Answers answers;
    private final LocalState state;

    /** Why this member runs no commands of other builds, as a clause; null if it does. */
    private volatile @Nullable String difference;

    /** Why this build cannot hold the deciding state; null if it can. */
    private volatile @Nullable String unfit;

    /** What the peers have answered, once none has had the state for a while; otherwise null. */
    private volatile @Nullable String stranded;

    /** Why no copy has succeeded for a while although a peer has the state; otherwise null. */
    private volatile @Nullable String blocked;

    /** When the copy in progress began; null if there is none. */
    private volatile @Nullable Long copyingSince;

    private volatile boolean current;

    /** Whether this member is parked, and stays so unless the next copy fits. */
    private volatile boolean onTrial;

    private String source = "";
    private @Nullable String knownLeader;
    private int unfitAttempts;
    private long nextCopy = System.nanoTime();
    private long nextAwaitedCopy = System.nanoTime();
    private long failingSince;
    private int failures;
    private long lastDuration = Long.MAX_VALUE;
    private long resynced;

    StateCopier(
            RaftNode member,
            Supplier<Standby.Host> host,
            Builds builds,
            Verification verification,
            Answers answers,
            LocalState state) {
        this.member = member;
        this.host = host;
        this.builds = builds;
        this.verification = verification;
        this.answers = answers;
        this.state = state;
    }

    boolean standsBy() {
        return difference != null || verification.contradiction() != null;
    }

    /** Whether the state lacks a command, or has a wrong effect of one. */
    boolean needsCopy() {
        return verification.contradiction() != null
                || (difference != null && host.get().isStopped());
    }

    Standby.Mode mode() {
        if (!standsBy() || stranded != null || onTrial) {
            return Standby.Mode.OFF;
        }
        return unfit != null ? Standby.Mode.FORWARDING : Standby.Mode.COPYING;
    }

    /** Whether a query should not wait for the next copy. */
    boolean isOverdue() {
        Long since = copyingSince;
        return blocked != null || (since != null && System.nanoTime() - since > OVERDUE_NANOS);
    }

    /** Whether this build has differed from another since it last applied a command of its own. */
    boolean hasDiffered() {
        return difference != null;
    }

    /** The snapshot may hold effects that another build only computed, and that the deciding state never had. */
    void replaceUnreadableSnapshot(boolean copyWillFit) {
        onTrial = !copyWillFit;
        difference = "it cannot read its snapshot";
    }

    /** Whether one more copy would be short. */
    boolean isCurrent() {
        return obstacle() == null && (current || !needsCopy());
    }

    /** Why this member cannot get the deciding state, and what to do; null if it can. */
    @Nullable String obstacle() {
        String unreadable = unfit;
        String answered = stranded;
        String cause = blocked;
        if (unreadable != null && answered == null) {
            return "its build cannot hold the state of the deciding build, so its log is not compacted. Deploy the deciding build on it. Only if its own build is to take over: "
                    + unreadable;
        }
        if (cause != null) {
            return "it cannot copy the state of the deciding build (" + cause + "). Fix the cause.";
        }
        return answered == null
                ? null
                : "no running member has the state of the deciding build (" + answered
                        + "). Start the last leader with the build that it had. If its data is lost, run 'raftify trust' on the member whose state is to count.";
    }

    String reason() {
        Verification.Contradiction found = verification.contradiction();
        return "it needs the state of the build that decided the last commands, because "
                + (found != null ? found.reason() : difference);
    }

    /** See {@link Standby#beforeCommand}. */
    void beforeCommand(long index, ByteBuffer note) {
        if (!standsBy()) {
            return;
        }
        long decider = buildIn(note);
        if (verification.contradiction() != null || (decider != 0 && decider != builds.own())) {
            throw new UnsupportedEntryException(reason());
        }
        difference = null;
        log.info("This member no longer stands by: it applies the commands from entry {} on", index);
    }

    private static long buildIn(ByteBuffer note) {
        try {
            return LeaderNote.parseFrom(note).getBuild();
        } catch (InvalidProtocolBufferException unreadable) {
            return 0;
        }
    }

    /** Whether {@link #run} has anything to do. */
    boolean hasWork() {
        return needsCopy() || obstacle() != null;
    }

    /** Copies the state if that is due. Returns the nanoseconds until the next call. */
    synchronized long run() {
        if (!needsCopy()) {
            succeeded();
            return 0;
        }
        Standby.Host now = host.get();
        if (unfit != null && now.seenIndex() != resynced) {
            resynced = now.seenIndex();
            state.resync();
        }
        boolean urgent = now.isAwaited() || !current || verification.contradiction() != null || builds.leaderRunsOwn();
        long start = System.nanoTime();
        if (!Objects.equals(knownLeader, now.leader())) {
            knownLeader = now.leader();
            nextCopy = nextAwaitedCopy = start;
        }
        long wait = (urgent ? nextAwaitedCopy : nextCopy) - start;
        if (wait > 0 && !(failures + unfitAttempts == 0 && now.self().equals(now.leader()))) {
            return wait;
        }
        Verification.Contradiction found = verification.contradiction();
        if (found != null && difference == null) {
            difference = found.reason();
            current = false;
            log.info("This member stands by, and serves from copies of a peer's state: {}", found.reason());
        }
        copyingSince = start;
        boolean copied;
        try {
            copied = copy(now);
        } finally {
            copyingSince = null;
        }
        long end = System.nanoTime();
        long duration = end - start;
        if (copied) {
            // After a long copy, the changes that were made meanwhile can make the next one long too.
            current = duration < INTERVAL_NANOS || duration > lastDuration / 2;
            lastDuration = duration;
            nextAwaitedCopy = end + Math.min(duration / 2, INTERVAL_NANOS);
            nextCopy = end + Math.max(INTERVAL_NANOS, Math.min(LONGEST_PAUSE_NANOS, PAUSE_PER_COPY * duration));
        } else {
            // Each attempt at a state that does not fit can leave rows on the disk until the next snapshot.
            long pause = failures == 0
                    ? Math.max(INTERVAL_NANOS, PAUSE_PER_COPY * duration) << Math.min(unfitAttempts, 4)
                    : obstacle() != null ? Math.max(INTERVAL_NANOS, duration) : RETRY_NANOS;
            nextCopy = nextAwaitedCopy = end + pause;
        }
        return 0;
    }

    private boolean copy(Standby.Host now) {
        if (member.divergedPeers().contains(source)) {
            // Its wrong rows may be older than any recorded change.
            now.forgetChanges();
        }
        List<String> answered = new ArrayList<>();
        String leader = now.leader();
        Comparator<String> likelyFirst = Comparator.<String, Boolean>comparing(peer -> !peer.equals(leader))
                .thenComparing(peer -> builds.of(peer).getStandby());
        for (String peer : now.peers().stream().sorted(likelyFirst).toList()) {
            try {
                now.copyFrom(peer, reason());
                source = peer;
                onTrial = false;
                succeeded();
                return true;
            } catch (IOException failed) {
                log.debug("No copy of the state of {}", peer, failed);
                answered.add(peer + ": " + failed.getMessage());
            } catch (UnsupportedEntryException unreadable) {
                if (onTrial) {
                    difference = null;
                    onTrial = false;
                    return false;
                }
                if (unfit == null) {
                    log.warn(
                            "This member sends its queries to the leader, because its build cannot hold that state. {}",
                            unreadable.getMessage());
                }
                unfit = String.valueOf(unreadable.getMessage());
                stranded = blocked = null;
                failures = 0;
                unfitAttempts++;
                return false;
            }
        }
        failed(String.join("; ", answered));
        return false;
    }

    private void failed(String answered) {
        if (failures++ == 0) {
            failingSince = System.nanoTime();
        }
        if (System.nanoTime() - failingSince > STRANDED_NANOS) {
            boolean first = stranded == null && blocked == null;
            boolean available = anyPeerHasTheState();
            blocked = available ? answered : null;
            stranded = available ? null : answered;
            if (first) {
                log.warn("This member has no current state: {}", obstacle());
            }
        }
    }

    private boolean anyPeerHasTheState() {
        return host.get().peers().stream()
                .filter(peer -> !member.divergedPeers().contains(peer))
                .map(peer -> Succession.ask(host.get(), peer))
                .anyMatch(position -> position != null && position.getVerified() == Long.MAX_VALUE);
    }

    private void succeeded() {
        unfit = stranded = blocked = null;
        failures = unfitAttempts = 0;
    }

    boolean canBeTrusted() {
        Verification.Contradiction found = verification.contradiction();
        return stranded != null && (found == null || !found.halfway());
    }

    /** Runs the missing commands with this build, whatever their callers were told. Returns false if that is not needed or not possible. */
    boolean trust() {
        return canBeTrusted() && continueAlone();
    }

    private synchronized boolean continueAlone() {
        if (!canBeTrusted() || anyPeerHasTheState()) {
            return false;
        }
        log.warn("An operator has chosen the state of this member, although {}", reason());
        Standby.Host now = host.get();
        String before = difference;
        answers.acceptResultsThrough(now.seenIndex());
        difference = null;
        verification.accept();
        now.forgetChanges();
        try {
            now.resume();
        } catch (IOException failed) {
            difference = before;
            throw new ProposalRejectedException(
                    "This member cannot continue: " + failed.getMessage() + ". Repeat the request.");
        }
        if (now.isStopped()) {
            throw new ProposalRejectedException(
                    "This member cannot continue: " + member.status().parked() + ".");
        }
        verification.accept();
        succeeded();
        var unused = verification.appendBarrier().thenCompose(applied -> member.snapshot());
        return true;
    }
}
