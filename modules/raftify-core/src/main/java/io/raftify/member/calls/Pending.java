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

    /** Under overload, thousands of calls are open. Visiting all of them in each round would take processor time from the commands. */
    static final int MANY_PATIENT_WAITERS = 1_000;

    /** While many patient waiters are open, they get a look in one of this many rounds. */
    static final int ROUNDS_PER_PATIENT_LOOK = 5;

    /** Something that waits. */
    interface Waiter {

        /** Ends it if its deadline has passed, or takes it further. Must not block. */
        void look(long nowNanos);

        /** The member takes no more part. */
        void stopped(String why);

        /** Whether a look may come a few rounds late. The answer must not change. */
        default boolean isPatient() {
            return false;
        }
    }

    private final ScheduledExecutorService clock;
    private final Set<Waiter> urgent = ConcurrentHashMap.newKeySet();
    private final Set<Waiter> patient = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean lookDue = new AtomicBoolean();
    private volatile @Nullable String stopped;

    /** Only the clock's thread uses it. */
    private long round;

    Pending(ScheduledExecutorService clock) {
        this.clock = clock;
    }

    void add(Waiter waiter) {
        setOf(waiter).add(waiter);
        lookSoon();
        String why = stopped;
        if (why != null) {
            // Came in beside stop(), which may not have seen it.
            waiter.stopped(why);
        }
    }

    void remove(Waiter waiter) {
        setOf(waiter).remove(waiter);
    }

    private Set<Waiter> setOf(Waiter waiter) {
        return waiter.isPatient() ? patient : urgent;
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
        round++;
        try {
            urgent.forEach(waiter -> waiter.look(now));
            if (patient.size() < MANY_PATIENT_WAITERS || round % ROUNDS_PER_PATIENT_LOOK == 0) {
                patient.forEach(waiter -> waiter.look(now));
            }
        } finally {
            // Whatever one of them throws: the others have deadlines, too.
            if (!urgent.isEmpty() || !patient.isEmpty()) {
                lookSoon();
            }
        }
    }

    /** Ends everything that waits, and what comes later. */
    public void stop(String why) {
        stopped = why;
        urgent.forEach(waiter -> waiter.stopped(why));
        patient.forEach(waiter -> waiter.stopped(why));
    }
}
