package io.raftify.member.calls;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * All that waits for an answer on this member. One timer looks after it every few milliseconds, and only while there is any:
 * timers of their own would keep the clock too busy to end thousands of calls at their deadlines.
 */
public final class Pending {

    private static final long LOOK_EVERY_MILLIS = 10;

    /** Something that waits. */
    interface Waiter {

        /** Ends it if its deadline has passed, or takes it further. Must not block. */
        void look(long nowNanos);

        /** The member takes no more part. */
        void stopped(String why);
    }

    private final ScheduledExecutorService clock;
    private final Set<Waiter> waiters = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean lookDue = new AtomicBoolean();
    private volatile @Nullable String stopped;

    Pending(ScheduledExecutorService clock) {
        this.clock = clock;
    }

    void add(Waiter waiter) {
        waiters.add(waiter);
        lookSoon();
        String why = stopped;
        if (why != null) {
            // Came in beside stop(), which may not have seen it.
            waiter.stopped(why);
        }
    }

    void remove(Waiter waiter) {
        waiters.remove(waiter);
    }

    private void lookSoon() {
        if (!lookDue.get() && lookDue.compareAndSet(false, true)) {
            try {
                clock.schedule(this::look, LOOK_EVERY_MILLIS, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException closing) {
                stop("it is closing");
            }
        }
    }

    private void look() {
        lookDue.set(false);
        long now = System.nanoTime();
        try {
            waiters.forEach(waiter -> waiter.look(now));
        } finally {
            // Whatever one of them throws: the others have deadlines, too.
            if (!waiters.isEmpty()) {
                lookSoon();
            }
        }
    }

    /** Ends everything that waits, and what comes later. */
    public void stop(String why) {
        stopped = why;
        waiters.forEach(waiter -> waiter.stopped(why));
    }
}
