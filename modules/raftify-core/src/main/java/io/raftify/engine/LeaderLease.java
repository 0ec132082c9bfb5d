package io.raftify.engine;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Until when this member, as leader, can be sure that nobody else leads (thesis, section 6.4.1). The other side of it is
 * {@link LeaderPromise}: whoever takes an append of a leader helps nobody else into leadership for an election timeout
 * from then on. So while a quorum has taken one that was sent less than an election timeout ago, nobody else can have been
 * elected. The lease ends after nine tenths of that, so the clock of a follower may run up to a tenth faster than the
 * leader's. Election timeouts can differ, so each response states the length of its promise, and the shorter of the two counts.
 *
 * <p>Ours and not the engine's, which counts a peer whose replicator has just started as if it had answered, and whose
 * followers keep a candidate from asking for votes but not from getting them.
 *
 * <p>Void, whatever the clock says: in another term than the one in which this member leads, as it may have voted for
 * somebody; and in a term in which it told somebody to take over, for good, since that request may arrive at any time and
 * its election asks for no promises.
 *
 * <p>While nobody asks for the lease, appends carry a {@link LeaseWaiver}, and their responses never count.
 */
final class LeaderLease {

    /** Appends count toward the lease for this many election timeouts after it was last asked for. */
    private static final int IN_USE_TIMEOUTS = 10;

    private final String self;
    private final Supplier<Set<String>> members;
    private final long length;
    private final long inUseFor;
    private final LongSupplier storedTerm;
    private final LongSupplier monotonic;
    private final LongSupplier wall;

    private volatile long inUseUntil;
    private long leadingTerm;
    private long handedOverTerm;
    private long answeredTerm;
    private final Map<String, Grant> answered = new HashMap<>();

    /** By two clocks: the monotonic one may stand still while a machine sleeps, the other one can be set. */
    private record Moment(long monotonicNanos, long wallMillis) {

        /** What either of them says, whichever is more. */
        long elapsedAt(Moment now) {
            return Math.max(
                    now.monotonicNanos - monotonicNanos, TimeUnit.MILLISECONDS.toNanos(now.wallMillis - wallMillis));
        }
    }

    /** A peer's part in the lease: it lasts so many nanoseconds from the moment at which the append was sent. */
    private record Grant(Moment sent, long nanos) {}

    /**
     * @param members those of the newest configuration, this one included; may block. Two that follow each other differ by one member, so
     *     that a majority of either has one in common with any majority of the other
     * @param storedTerm the term on stable storage, where it is before this member votes in it
     */
    LeaderLease(String self, Supplier<Set<String>> members, Duration electionTimeout, LongSupplier storedTerm) {
        this(self, members, electionTimeout, storedTerm, System::nanoTime, System::currentTimeMillis);
    }

    LeaderLease(
            String self,
            Supplier<Set<String>> members,
            Duration electionTimeout,
            LongSupplier storedTerm,
            LongSupplier monotonic,
            LongSupplier wall) {
        this.self = self;
        this.members = members;
        this.length = leaseFor(electionTimeout);
        this.storedTerm = storedTerm;
        this.monotonic = monotonic;
        this.wall = wall;
        this.inUseFor = electionTimeout.toNanos() * IN_USE_TIMEOUTS;
        this.inUseUntil = monotonic.getAsLong();
    }

    private static long leaseFor(Duration promise) {
        return promise.toNanos() / 10 * 9;
    }

    /** An append about to be sent, until the peer has answered it. */
    final class Sent {

        private final String peer;
        private final long term;
        private final Moment at = now();
        private final boolean waived = at.monotonicNanos - inUseUntil >= 0;

        private Sent(String peer, long term) {
            this.peer = peer;
            this.term = term;
        }

        /** Whether the append may carry a {@link LeaseWaiver}. */
        boolean waived() {
            return waived;
        }

        /**
         * The peer has answered in this term: only in the leader's own has it taken the append.
         *
         * @param promise the peer's election timeout; zero from an earlier release, whose response then does not count
         */
        void answered(long termOfPeer, Duration promise) {
            if (waived) {
                return;
            }
            if (termOfPeer == term) {
                taken(peer, term, new Grant(at, Math.min(length, leaseFor(promise))));
            }
        }
    }

    /** To be called before the append is sent. */
    Sent sending(String peer, long term) {
        return new Sent(peer, term);
    }

    private synchronized void taken(String peer, long term, Grant grant) {
        if (term > answeredTerm) {
            answeredTerm = term;
            answered.clear();
        }
        if (term == answeredTerm) {
            answered.merge(
                    peer,
                    grant,
                    (one, other) -> other.sent.monotonicNanos - one.sent.monotonicNanos >= 0 ? other : one);
        }
    }

    /** This member leads, and has committed an entry of its own term. */
    synchronized void leads(long term) {
        leadingTerm = term;
    }

    /** The term last passed to {@link #leads}; 0 after {@link #leadsNoMore}. */
    synchronized long leadingTerm() {
        return leadingTerm;
    }

    synchronized void leadsNoMore() {
        leadingTerm = 0;
    }

    /** To be called before anybody is told to take over from the leader of this term. */
    synchronized void handsOver(long term) {
        handedOverTerm = Math.max(handedOverTerm, term);
    }

    /**
     * Whether, at some moment during this call, nobody but this member led. A pause afterwards does no harm: what is read
     * later is no older than at that moment, which comes after the reader's question.
     */
    boolean holds() {
        // Before the lock: the engine tells what is sent while it holds the one that this waits for.
        Set<String> others = new HashSet<>(members.get());
        others.remove(self);
        return holds(others);
    }

    /** As {@link #holds()}, given the other voters. Never waits for the engine. */
    synchronized boolean holds(Set<String> others) {
        // First the clock, then whether the term still is the same: a vote in between must be seen.
        Moment now = now();
        inUseUntil = now.monotonicNanos + inUseFor;
        long term = leadingTerm;
        if (term == 0 || term == handedOverTerm || (term != answeredTerm && !others.isEmpty())) {
            return false;
        }
        long agreed = 1
                + answered.entrySet().stream()
                        .filter(grant -> others.contains(grant.getKey())
                                && grant.getValue().sent.elapsedAt(now) < grant.getValue().nanos)
                        .count();
        return agreed > (others.size() + 1) / 2 && storedTerm.getAsLong() == term;
    }

    private Moment now() {
        return new Moment(monotonic.getAsLong(), wall.getAsLong());
    }
}
