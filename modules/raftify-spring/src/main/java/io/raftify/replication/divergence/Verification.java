package io.raftify.replication.divergence;

import io.raftify.node.LeaderNotes;
import io.raftify.node.ReadUnavailableException;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * How far this member's state is known to be the one from which callers were answered. That ends at a command which another build
 * decided, whose result here is not the leader's, or that may not be deterministic and has not been compared yet. It moves on when a
 * digest matches that of a member which knows more. Thread-safe.
 */
public final class Verification {

    /** The size of what {@link #write} writes, if anything. */
    public static final int STORED_BYTES = 4 * Long.BYTES;

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long COMPARISON_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * What a member knows about its state after an entry.
     *
     * @param verified the state is the deciding one up to this entry
     * @param checked results up to this entry no longer wait for the leader's
     */
    record Standing(long verified, long checked) {

        static final Standing FULL = new Standing(Long.MAX_VALUE, Long.MAX_VALUE);

        Standing at(long index) {
            return new Standing(Math.min(verified, index), Math.min(checked, index));
        }
    }

    private volatile LeaderNotes.Log log = compare -> CompletableFuture.completedFuture(null);
    private CompletableFuture<?> request = CompletableFuture.completedFuture(null);
    private long comparedAt = System.nanoTime() - COMPARISON_PAUSE_NANOS;

    /** Meaningful while one of the following four indexes is higher. */
    private long verified;

    /** The last command that another build decided. */
    private long lastForeign;

    /** The last command after which a query might contradict the leader. */
    private long lastUnmatched;

    /** The last command whose result here is not the leader's. */
    private long lastMismatch;

    /** The last command that is on trial for its code. */
    private long lastUntried;

    /** The last of those that no earlier trial excuses. */
    private long lastRandom;

    /** The commands that had another value under the same build. That is harmless if the state is the same. */
    private final Trials otherValues = new Trials();

    /** The commands whose code may give every member another state. */
    private final Trials erratic = new Trials();

    /** Whether a peer has verified commands of another build since the last snapshot. A restart would doubt them again. */
    private boolean verifiedByPeer;

    private long checked = Long.MAX_VALUE;

    /** The command of the first unresolved mismatch, and its entry; empty if only a snapshot tells of it. */
    private String firstMismatch = "";

    private long firstMismatchIndex;
    private volatile boolean unverified;
    private volatile boolean suspect;
    private volatile boolean foreignDoubt;
    private volatile @Nullable Contradiction contradiction;

    /** The entry after which the state {@linkplain #isDisputed is disputed}; 0 if it is not. */
    private volatile long disputedAfter;

    /** Whether the other side of that dispute is the one that answered the callers. */
    private boolean otherSideAnswered;

    /** The entry after which a peer's digest last matched commands of another build; 0 if none has. */
    private long matchedAt;

    private volatile long lastOtherEvents;

    /** The queries in {@link #awaitConfirmation}. */
    private final AtomicInteger waiting = new AtomicInteger();

    /**
     * Shows that this member's code does not give the deciding build's state. No digest resolves that, only another state.
     *
     * @param index the entry by which it was found
     * @param reason a clause
     * @param halfway whether that entry was abandoned, so that the state cannot be continued
     */
    public record Contradiction(long index, String reason, boolean halfway) {}

    /** Whether the state has unverified effects of commands that another build decided. */
    public boolean hasForeignDoubt() {
        return foreignDoubt;
    }

    public @Nullable Contradiction contradiction() {
        return contradiction;
    }

    /** Ignored unless there {@linkplain #hasForeignDoubt is such doubt}. */
    public synchronized void contradict(Contradiction found) {
        if (foreignDoubt && (contradiction == null || found.halfway)) {
            contradiction = found;
            notifyAll();
        }
    }

    /**
     * Takes the result of comparing the state after a command with a peer's verified state.
     *
     * @param fields those that differ, or cannot be compared
     */
    public synchronized void compared(long index, String peer, Set<String> fields) {
        if (!unverified || index <= verified) {
            return;
        }
        if (!foreignDoubt) {
            // Within one build, only the vote decides a difference.
            if (fields.isEmpty() && !suspect) {
                verifiedThrough(index);
                comparedAt = System.nanoTime() - COMPARISON_PAUSE_NANOS;
            }
        } else if (fields.isEmpty()) {
            matchedAt = index;
            matched(Standing.FULL.at(index));
        } else {
            contradict(new Contradiction(
                    index,
                    "after entry " + index + ", its state in " + fields + " differs from that of " + peer
                            + " or has other types",
                    false));
        }
    }

    /** The last command of another build whose events here are not known to be the leader's. */
    public long lastOtherEvents() {
        return lastOtherEvents;
    }

    void otherEvents(long index) {
        lastOtherEvents = index;
    }

    /** Up to this entry, the commands of other builds are verified, and their events were compared. */
    public synchronized long eventsComparedThrough() {
        return Math.min(foreignDoubt ? verified : Long.MAX_VALUE, awaitsForeignResults() ? checked : Long.MAX_VALUE);
    }

    /** Whether the leader has yet to tell the result and the events of a command that another build decided. */
    public synchronized boolean awaitsForeignResults() {
        return checked < lastForeign && contradiction == null;
    }

    /** Whether a peer has verified any command of another build. */
    public synchronized boolean wasMatched() {
        return matchedAt != 0;
    }

    /** Digests of earlier entries may show effects of another build's commands that were never verified. */
    public synchronized long votesFrom() {
        return foreignDoubt ? Long.MAX_VALUE : matchedAt;
    }

    /** The last verified entry; {@link Long#MAX_VALUE} if there is no doubt. */
    public long verifiedThrough() {
        return standing().verified();
    }

    /** Waits briefly for the doubt about another build's commands to end. */
    public synchronized void awaitChange() throws InterruptedException {
        long deadline = System.nanoTime() + POLL_NANOS;
        for (long left = POLL_NANOS; foreignDoubt && left > 0; left = deadline - System.nanoTime()) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
    }

    /**
     * Whether the state may contradict an answer. Another value from the same build does not count: that is usually a clock reading
     * in a result.
     */
    public boolean isSuspect() {
        return suspect;
    }

    /** Whether the state differs from the leader's while no majority says which is right. That has no weight in the verdict until a snapshot is written. */
    public boolean isDisputed() {
        return disputedAfter != 0;
    }

    /** @param index 0 if there is no dispute */
    synchronized void disputedAfter(long index, boolean otherSideAnswered) {
        this.otherSideAnswered = otherSideAnswered;
        disputedAfter = index;
    }

    /** Whether a linearizable query has to {@link #awaitConfirmation}. */
    public boolean holdsQueries() {
        return unverified || isDisputed();
    }

    /** Whether a query waits for a doubt to end. */
    public boolean isAwaited() {
        return unverified && waiting.get() > 0;
    }

    /** Whether there is any doubt, including another value from the same build. */
    boolean isUnverified() {
        return unverified;
    }

    synchronized Standing standing() {
        return new Standing(unverified ? verified : Long.MAX_VALUE, checked);
    }

    /** Which result differs from the leader's, as a clause; null if none is known to. */
    synchronized @Nullable String mismatch() {
        if (lastMismatch <= verified) {
            return null;
        }
        return firstMismatch.isEmpty()
                ? "a command may have had another outcome on the leader"
                : "the command '" + firstMismatch + "' at entry " + firstMismatchIndex
                        + " had another outcome on the leader";
    }

    /** The command that {@link #mismatch()} names; empty if there is none. */
    synchronized String mismatchedCommand() {
        return lastMismatch <= verified ? "" : firstMismatch;
    }

    /** A command that another build decides is about to run, or that build has altered the state after it. */
    public synchronized void foreign(long index) {
        doubt(index);
        lastForeign = index;
        changed();
    }

    /** The leader's result for a foreign command will never be known. */
    synchronized void unmatched(long index) {
        doubt(index);
        lastUnmatched = Math.max(lastUnmatched, index);
        changed();
    }

    synchronized void mismatch(long index, String command, boolean contradicts) {
        if (!contradicts && !otherValues.begin(command, index)) {
            return;
        }
        if (lastMismatch <= verified || !unverified) {
            firstMismatch = command;
            firstMismatchIndex = index;
        }
        doubt(index);
        lastMismatch = Math.max(lastMismatch, index);
        if (contradicts) {
            lastUnmatched = Math.max(lastUnmatched, index);
        }
        changed();
    }

    /** A follower is about to run a command whose code may not be deterministic. That is a doubt until it has once had the leader's effect, or always. */
    synchronized void untried(long index, String command, boolean always) {
        if (erratic.begin(command, index) || always) {
            doubt(index);
            lastRandom = always ? index : lastRandom;
            lastUntried = index;
            changed();
        }
    }

    private void doubt(long index) {
        verified = unverified ? Math.min(verified, index - 1) : index - 1;
    }

    synchronized void checkedThrough(long index) {
        checked = index;
        if (suspect) {
            notifyAll();
        }
    }

    /** This member had the same state as a peer, at an entry that the peer's standing refers to. */
    synchronized void matched(Standing peer) {
        boolean foreign = unverified && lastForeign > verified;
        // The peer may be about to learn that it has the same wrong result.
        verifiedThrough(lastMismatch > verified ? Math.min(peer.verified, peer.checked) : peer.verified);
        verifiedByPeer |= foreign && lastForeign <= verified;
    }

    synchronized void verifiedThrough(long index) {
        if (unverified && index > verified && contradiction == null) {
            verified = index;
            // Later runs of a command that has passed need no digest of their own.
            if (otherValues.passThrough(index) && lastUnmatched <= index) {
                lastMismatch = Math.min(lastMismatch, index);
            }
            if (erratic.passThrough(index)) {
                lastUntried = lastRandom;
            }
            changed();
        }
    }

    /** Whether only a snapshot would keep the state verified across a crash. */
    synchronized boolean needsSnapshot() {
        return verifiedByPeer && !unverified;
    }

    /** The state counts as the deciding one from now on. Returns whether there was any doubt. */
    public synchronized boolean accept() {
        contradiction = null;
        boolean before = unverified;
        verified = lastForeign = lastUnmatched = lastMismatch = lastUntried = lastRandom = 0;
        otherValues.abandon();
        erratic.abandon();
        changed();
        return before;
    }

    /** As {@link #accept}, unless the state is contradicted or has another build's command after that entry. */
    public synchronized boolean acceptUnlessBeyond(long index) {
        return contradiction == null && lastForeign <= index && accept();
    }

    private void changed() {
        foreignDoubt = lastForeign > verified;
        suspect = Math.max(lastForeign, lastUnmatched) > verified;
        unverified = suspect || Math.max(lastMismatch, lastUntried) > verified;
        notifyAll();
    }

    void attach(LeaderNotes.Log log) {
        this.log = log;
    }

    /** Asks for the leader's latest results, or for digests from all members, unless a request is under way. */
    public CompletableFuture<?> request(boolean compare) {
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        synchronized (this) {
            if (!request.isDone()) {
                return request;
            }
            request = started;
        }
        // Outside the monitor, which the apply thread needs.
        var unused = log.append(compare).whenComplete((applied, failure) -> started.complete(true));
        return started;
    }

    /** Appends an entry without a command. Completes normally when it is applied, or was given up. */
    public CompletableFuture<?> appendBarrier() {
        return log.append(false).handle((applied, failure) -> true);
    }

    /**
     * Waits until the commands that a query has just seen are known to have had the leader's results.
     *
     * @param broken why the state must not be read at all, or null
     * @throws ReadUnavailableException if that is not known in time
     */
    public void awaitConfirmation(Duration timeout, Supplier<@Nullable String> broken) {
        long deadline = System.nanoTime() + timeout.toNanos();
        long seen;
        synchronized (this) {
            seen = Math.max(lastForeign, lastInNeedOfADigest());
        }
        waiting.incrementAndGet();
        try {
            while (!isConfirmed(seen)) {
                String reason = broken.get();
                if (reason != null) {
                    throw new ReadUnavailableException("The replicated state must not be read: " + reason);
                }
                if (System.nanoTime() - deadline >= 0) {
                    throw new ReadUnavailableException("The query was not answered: this member's results are not"
                            + " yet known to match the leader's, because it runs other code or settings, or a command"
                            + " may not be deterministic. Retry, or ask the leader.");
                }
                if (!isDisputed()) {
                    requestConfirmation();
                }
                synchronized (this) {
                    if (!isConfirmed(seen)) {
                        TimeUnit.NANOSECONDS.timedWait(this, POLL_NANOS);
                    }
                }
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new ReadUnavailableException("The caller was interrupted before the state could be read.");
        } finally {
            waiting.decrementAndGet();
        }
    }

    private synchronized boolean isConfirmed(long index) {
        return !isDisputed()
                && (!unverified || verified >= index || (checked >= index && lastInNeedOfADigest() <= verified));
    }

    private long lastInNeedOfADigest() {
        return Math.max(lastUnmatched, Math.max(lastMismatch, lastUntried));
    }

    private void requestConfirmation() {
        boolean compare;
        synchronized (this) {
            compare = lastInNeedOfADigest() > verified;
            if (compare) {
                if (System.nanoTime() - comparedAt < COMPARISON_PAUSE_NANOS || !request.isDone()) {
                    return;
                }
                comparedAt = System.nanoTime();
            }
        }
        var unused = request(compare);
    }

    /** For a snapshot, which is no more certain than the state that it holds. Without doubt, it writes only the padding. */
    public synchronized void write(DataOutputStream out, boolean padded) throws IOException {
        if (isDisputed() && otherSideAnswered) {
            // A restart must not end the dispute, and a member that loads this snapshot must not decide it as a second
            // vote.
            unmatched(disputedAfter);
        }
        verifiedByPeer &= unverified;
        if (unverified) {
            out.writeLong(verified);
            out.writeLong(lastForeign);
            // The results that wait for the leader's are not stored.
            out.writeLong(lastForeign > checked ? Math.max(lastUnmatched, lastForeign) : lastUnmatched);
            out.writeLong(Math.max(lastMismatch, lastUntried));
        } else if (padded) {
            out.write(new byte[STORED_BYTES]);
        }
    }

    /** Takes what {@link #write} wrote, padded with zeros. */
    public synchronized void restore(ByteBuffer stored) {
        verified = stored.getLong();
        lastForeign = stored.getLong();
        lastUnmatched = stored.getLong();
        lastMismatch = stored.getLong();
        checked = Long.MAX_VALUE;
        lastUntried = lastRandom = 0;
        firstMismatch = "";
        otherValues.abandon();
        erratic.abandon();
        contradiction = null;
        verifiedByPeer = false;
        changed();
    }
}
