package io.raftify.replication.model;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/**
 * A period in which queries give way to the commands that they have delayed. Without it, a repeated slow query would take the state lock
 * after every command. The turn lasts as long as the delay did, at most 50 ms, and ends early when no further command arrives.
 *
 * <p>It affects only scheduling: isolation comes from the state lock alone.
 */
final class CommandTurn {

    /** A shorter delay costs commands less than sleeping would cost queries. */
    private static final long SHORTEST_NANOS = TimeUnit.MICROSECONDS.toNanos(200);

    private static final long LONGEST_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long LONGEST_GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final LongSupplier clock;

    /** Held by the one query that watches the clock. The others sleep until it leaves. */
    private final ReentrantLock watcher = new ReentrantLock();

    // Written only under the exclusive state lock.
    private long latestEnd;
    private volatile long end;
    private volatile long gap;

    CommandTurn(LongSupplier clock) {
        this.clock = clock;
        this.latestEnd = clock.getAsLong();
        this.end = latestEnd;
    }

    /** A command has acquired the state lock, after waiting for this long. */
    void commandStarted(long delayNanos) {
        if (delayNanos >= SHORTEST_NANOS) {
            latestEnd = clock.getAsLong() + Math.min(delayNanos, LONGEST_NANOS);
            gap = Math.min(delayNanos / 4, LONGEST_GAP_NANOS);
        }
        end = latestEnd;
    }

    /** A command is about to release the state lock. */
    void commandEnded() {
        long idleEnd = clock.getAsLong() + gap;
        if (idleEnd - latestEnd < 0) {
            end = idleEnd;
        }
    }

    boolean isActive() {
        return end - clock.getAsLong() > 0;
    }

    /** Waits for the end of the turn, but no longer than the limit or one full turn. */
    void awaitEnd(long limitNanos) throws InterruptedException {
        long limit = Math.min(limitNanos, LONGEST_NANOS);
        long deadline = clock.getAsLong() + limit;
        if (!watcher.tryLock(limit, TimeUnit.NANOSECONDS)) {
            return;
        }
        try {
            for (long now = clock.getAsLong(); end - now > 0 && deadline - now > 0; now = clock.getAsLong()) {
                LockSupport.parkNanos(this, Math.min(gap, Math.min(end - now, deadline - now)));
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
            }
        } finally {
            watcher.unlock();
        }
    }
}
