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

    private volatile boolean current;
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
        if (!standsBy() || stranded != null) {
            return Standby.Mode.OFF;
        }
        return unfit != null ? Standby.Mode.FORWARDING : Standby.Mode.COPYING;
    }

    /** Whether one more copy would be short. */
    boolean isCurrent() {
        return obstacle() == null && (current || !needsCopy());
    }

    /** Why this member cannot get the deciding state, and what to do; null if it can. */
    @Nullable String obstacle() {
        String unreadable = unfit;
        String answered = stranded;
        if (unreadable != null) {
            return "its build cannot hold the state of the deciding build. " + unreadable;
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
        return needsCopy() || unfit != null || stranded != null;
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
        boolean urgent = now.isAwaited()
                || !current
                || verification.contradiction() != null
                || builds.of(now.leader()).getBuild() == builds.own();
        long start = System.nanoTime();
        long wait = (urgent ? nextAwaitedCopy : nextCopy) - start;
        if (wait > 0 && !(failures == 0 && now.self().equals(now.leader()))) {
            return wait;
        }
        Verification.Contradiction found = verification.contradiction();
        if (found != null && difference == null) {
            difference = found.reason();
            current = false;
            log.info("This member stands by, and serves from copies of a peer's state: {}", found.reason());
        }
        boolean copied = copy(now);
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
            long pause = unfit != null
                    ? Math.max(INTERVAL_NANOS, PAUSE_PER_COPY * duration) << Math.min(failures, 8)
                    : stranded != null ? INTERVAL_NANOS : RETRY_NANOS;
            nextCopy = nextAwaitedCopy = end + pause;
        }
        return 0;
    }

    private boolean copy(Standby.Host now) {
        List<String> answered = new ArrayList<>();
        String leader = now.leader();
        Comparator<String> likelyFirst = Comparator.<String, Boolean>comparing(peer -> !peer.equals(leader))
                .thenComparing(peer -> builds.of(peer).getStandby());
        for (String peer : now.peers().stream().sorted(likelyFirst).toList()) {
            try {
                now.copyFrom(peer, reason());
                succeeded();
                return true;
            } catch (IOException failed) {
                log.debug("No copy of the state of {}", peer, failed);
                answered.add(peer + ": " + failed.getMessage());
            } catch (UnsupportedEntryException unreadable) {
                if (unfit == null) {
                    log.warn(
                            "This member sends its queries to the leader, because its build cannot hold that state. {}",
                            unreadable.getMessage());
                }
                unfit = String.valueOf(unreadable.getMessage());
                stranded = null;
                failures++;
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
        if (unfit == null && System.nanoTime() - failingSince > STRANDED_NANOS) {
            boolean first = stranded == null;
            stranded = answered;
            if (first) {
                log.warn("This member does not serve: {}", obstacle());
            }
        }
    }

    private void succeeded() {
        unfit = null;
        stranded = null;
        failures = 0;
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
        if (!canBeTrusted()) {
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
