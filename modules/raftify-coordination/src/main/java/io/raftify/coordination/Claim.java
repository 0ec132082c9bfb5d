package io.raftify.coordination;

import io.raftify.node.OutcomeUnknownException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A caller's view of its ticket. It counts from the moment a renewal was sent and ends after 80% of the lease, whereas the cluster
 * counts the full lease from the moment the renewal was applied. Thread-safe.
 */
final class Claim {

    /** Also bounds how late a caller learns of a change that reached its member inside a snapshot. */
    private static final long MAX_RENEWAL_INTERVAL = TimeUnit.SECONDS.toNanos(10);

    private static final int MAX_RESOLUTIONS = 3;

    private final String owner;
    private final String name;
    private final CountDownLatch decided = new CountDownLatch(1);

    private long ttlNanos;
    private long renewedAt = System.nanoTime();
    private long staleSince = renewedAt;
    private long token;
    private boolean submitted;
    private boolean ended;

    /** Whether a caller has the lease, and has not closed it. */
    private boolean open;

    private long endedAt;
    private LossCause lossCause = LossCause.EXPIRED;
    private long heldSince = renewedAt;
    private long maxHoldNanos = Long.MAX_VALUE;
    private @Nullable OutcomeUnknownException requestInDoubt;
    private int resolutions;

    Claim(String owner, String name, long ttlMillis) {
        this.owner = owner;
        this.name = name;
        this.ttlNanos = TimeUnit.MILLISECONDS.toNanos(ttlMillis);
    }

    String owner() {
        return owner;
    }

    String name() {
        return name;
    }

    synchronized long token() {
        return token;
    }

    synchronized long ttlNanos() {
        return ttlNanos;
    }

    /** Meaningful only if the claim has ended without being released. */
    synchronized LossCause lossCause() {
        return lossCause;
    }

    /** Ends the claim after the given time at the latest. */
    synchronized void limit(long since, long nanos) {
        heldSince = since;
        maxHoldNanos = Math.min(maxHoldNanos, nanos);
    }

    /** Allows renewals and releases, which must not overtake the request for the ticket. */
    synchronized void markSubmitted() {
        submitted = true;
    }

    /** The request for the ticket may still reach the log, even after its release. */
    synchronized void doubt(OutcomeUnknownException request) {
        requestInDoubt = request;
    }

    /** Null if the request has been resolved, or cannot be. */
    synchronized @Nullable OutcomeUnknownException nextResolution() {
        return resolutions++ < MAX_RESOLUTIONS ? requestInDoubt : null;
    }

    synchronized void resolved() {
        requestInDoubt = null;
    }

    /** A change of the status may have gone unnoticed. The next renewal returns it. */
    synchronized void renewSoon() {
        staleSince = System.nanoTime();
    }

    synchronized void update(long status) {
        if (status > LockTable.WAITING) {
            token = status;
            decided.countDown();
        } else if (status < LockTable.WAITING) {
            end();
        }
    }

    synchronized void renewed(long sentAt, long minTtlMillis, long status) {
        update(status);
        if (alive()) {
            renewedAt += Math.max(0, sentAt - renewedAt);
            ttlNanos = Math.max(ttlNanos, TimeUnit.MILLISECONDS.toNanos(minTtlMillis));
        }
    }

    /** Ends the claim, and leaves the release of its ticket to the caller. Returns false if it had ended before. */
    synchronized boolean beginRelease() {
        if (!alive()) {
            return false;
        }
        submitted = false;
        open = false;
        end();
        return true;
    }

    void end() {
        end(LossCause.EXPIRED);
    }

    synchronized void end(LossCause cause) {
        if (!ended) {
            ended = true;
            lossCause = cause;
            endedAt = System.nanoTime();
            decided.countDown();
        }
    }

    /** Gives the lock to the caller. Returns false if the claim has ended. */
    synchronized boolean handOver() {
        open = !ended;
        return open;
    }

    /** Makes the ticket due for release, even if a command for it is in flight, unless its holder may be working. */
    synchronized void withdrawUnlessOpen() {
        if (!open) {
            end();
            submitted = true;
        }
    }

    /** Ends the claim unless its caller may have the lock. */
    synchronized void endIfWaiting() {
        if (submitted && token == LockTable.WAITING) {
            end();
        }
    }

    synchronized boolean alive() {
        if (remainingNanos() <= 0) {
            end();
        } else if (System.nanoTime() - heldSince >= maxHoldNanos) {
            end(LossCause.MAX_HOLD_TIME);
        }
        return !ended;
    }

    synchronized boolean needsRenewal() {
        boolean due = System.nanoTime() - renewedAt >= Math.min(ttlNanos / 4, MAX_RENEWAL_INTERVAL);
        return submitted && alive() && (due || staleSince - renewedAt > 0);
    }

    synchronized boolean isQueuedFor(String lock) {
        return name.equals(lock) && submitted && alive();
    }

    synchronized boolean needsRelease() {
        return submitted && !alive() && lossCause != LossCause.SHUTDOWN;
    }

    /** Whether the ticket is due to expire anyway. */
    synchronized boolean obsolete() {
        return ended && System.nanoTime() - endedAt > ttlNanos;
    }

    /** Returns whether the lock is held, waiting until it is granted, the claim ends or the time is up. */
    boolean awaitGrant(long nanos) throws InterruptedException {
        long start = System.nanoTime();
        long left = nanos;
        while (left > 0 && alive() && !decided.await(Math.min(left, remainingNanos()), TimeUnit.NANOSECONDS)) {
            left = nanos - (System.nanoTime() - start);
        }
        return token() != LockTable.WAITING && alive();
    }

    private synchronized long remainingNanos() {
        return ttlNanos - ttlNanos / 5 - (System.nanoTime() - renewedAt);
    }
}
