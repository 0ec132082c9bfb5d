package io.raftify.engine;

import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What this member owes the leader it last heard from: for an election timeout, it helps nobody else into leadership
 * (thesis, sections 4.2.3 and 6.4.1). It neither votes for others nor asks for votes. On it {@link LeaderLease} rests. The
 * engine keeps it only before the vote proper; a candidate that had its answers to that from before the leader was heard
 * would be elected all the same.
 *
 * <p>Released by the leader itself, when it tells a member to take over: it has given up its lease before. The member so
 * told says so with its requests for votes.
 *
 * <p>An append with a {@link LeaseWaiver} binds this member only while that leader does not appear to be down. It never shortens the
 * promise for an append without one (decision 50).
 *
 * <p>A promise is not on stable storage. So a member that comes back, with its disk or without, keeps the one it may have
 * given just before, for an election timeout from its start, or for its previous one if that was longer ({@link PromiseRecord}).
 */
final class LeaderPromise {

    private final long length;
    private final LongSupplier storedTerm;
    private final BooleanSupplier lostDisk;
    private final Predicate<String> down;
    private final LongSupplier monotonic;
    private final long started;

    private boolean given;
    private long since;
    private volatile long handedOverTerm = -1;
    private volatile @Nullable Contact lastContact;

    /** The arrival of an append, by the monotonic clock. */
    record Contact(String leader, long term, long nanos) {}

    /**
     * @param storedTerm the term on stable storage
     * @param lostDisk whether this member has found out that it had another disk before
     * @param down whether a peer appears to be down; may be wrong
     */
    LeaderPromise(Duration electionTimeout, LongSupplier storedTerm, BooleanSupplier lostDisk, Predicate<String> down) {
        this(electionTimeout, storedTerm, lostDisk, down, System::nanoTime);
    }

    LeaderPromise(
            Duration electionTimeout,
            LongSupplier storedTerm,
            BooleanSupplier lostDisk,
            Predicate<String> down,
            LongSupplier monotonic) {
        this.length = electionTimeout.toNanos();
        this.storedTerm = storedTerm;
        this.lostDisk = lostDisk;
        this.down = down;
        this.monotonic = monotonic;
        this.started = monotonic.getAsLong();
    }

    Duration length() {
        return Duration.ofNanos(length);
    }

    /**
     * The stored term is known, and from now on others are heard.
     *
     * @param longest the longest promise that this member may have given before it started; at least {@link #length}
     */
    void begin(Duration longest) {
        // A member that never was in any term has promised nothing.
        if (storedTerm.getAsLong() > 0) {
            promise(started + longest.toNanos() - length);
        }
    }

    /** An append of a leader has come. To be called before it is answered. */
    void heard(String leader, long term, boolean leaseWaived) {
        if (term >= storedTerm.getAsLong()) {
            long now = monotonic.getAsLong();
            if (!leaseWaived) {
                promise(now);
            }
            lastContact = new Contact(leader, term, now);
        }
    }

    /** Null if no leader was heard since this member started. */
    @Nullable Contact lastContact() {
        return lastContact;
    }

    private synchronized void promise(long from) {
        if (!given || from - since > 0) {
            since = from;
            given = true;
        }
    }

    /** The leader of this term tells this member to take over. To be called before the engine gets to know. */
    void handedOver(long term) {
        handedOverTerm = term;
    }

    /** Whether this member's request for votes is one that a leader told it to make. */
    boolean askedByLeader(RequestVoteRequest own) {
        return !own.getPreVote() && wasHandedOver(own.getTerm());
    }

    /** Whether the leader of the previous term told this member to take over. */
    boolean wasHandedOver(long term) {
        return term == handedOverTerm + 1;
    }

    /** Why this member helps nobody into leadership just now; null if it may. */
    @Nullable String refusal() {
        long remaining = remainingNanos();
        return remaining > 0
                ? "a leader was heard, or may have been before this member started, "
                        + TimeUnit.NANOSECONDS.toMillis(Math.max(0, length - remaining)) + " ms ago"
                : null;
    }

    /** How long the promise lasts if nothing changes; zero or less if it has ended. */
    synchronized long remainingNanos() {
        if (!given && lostDisk.getAsBoolean()) {
            promise(started);
        }
        Contact contact = lastContact;
        long now = monotonic.getAsLong();
        long forLease = given ? length - (now - since) : 0;
        return contact == null || down.test(contact.leader())
                ? forLease
                : Math.max(forLease, length - (now - contact.nanos()));
    }
}
