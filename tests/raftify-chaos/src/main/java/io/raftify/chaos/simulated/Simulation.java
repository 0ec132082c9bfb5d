package io.raftify.chaos.simulated;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The only clock, thread and source of chance there is. Everything that happens is an event in its queue. */
final class Simulation {

    private static @Nullable Simulation current;

    /** A process: what is left for it to do is not done once it has ended. */
    static final class Life {

        /** By how much its wall clock is wrong. */
        long skewMillis;

        private boolean over;

        void end() {
            over = true;
        }
    }

    private record Event(long at, long number, @Nullable Life life, Runnable task) {}

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::number));
    private final SplittableRandom random;
    private long now = TimeUnit.HOURS.toNanos(1);
    private long numbered;
    private @Nullable Life life;

    /** From now on, the current one. */
    @SuppressWarnings("StaticAssignmentInConstructor")
    Simulation(long seed) {
        random = new SplittableRandom(seed);
        current = this;
    }

    static Simulation current() {
        Simulation simulation = current;
        if (simulation == null) {
            throw new IllegalStateException("There is no simulation");
        }
        return simulation;
    }

    long now() {
        return now;
    }

    long wallMillis() {
        return 1_800_000_000_000L + TimeUnit.NANOSECONDS.toMillis(now) + (life == null ? 0 : life.skewMillis);
    }

    SplittableRandom random() {
        return random;
    }

    /** The process that does something now; null for the world outside of all. */
    @Nullable Life life() {
        return life;
    }

    /** Does it later, in the process that asks for it. */
    void at(long time, Runnable task) {
        at(time, life, task);
    }

    void at(long time, @Nullable Life process, Runnable task) {
        events.add(new Event(Math.max(now, time), numbered++, process, task));
    }

    /** Does something at once, in a process. */
    void in(@Nullable Life process, Runnable task) {
        Life before = life;
        life = process;
        try {
            task.run();
        } finally {
            life = before;
        }
    }

    /** Lets time pass. */
    void runUntil(long end) {
        while (!events.isEmpty() && events.peek().at <= end) {
            Event event = events.remove();
            now = event.at;
            if (event.life == null || !event.life.over) {
                in(event.life, event.task);
            }
        }
        now = end;
    }
}
