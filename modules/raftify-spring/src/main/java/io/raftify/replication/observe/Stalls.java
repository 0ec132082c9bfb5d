package io.raftify.replication.observe;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The latest periods in which this member kept calls waiting. Short ones are ignored, so it is idle on a healthy member. */
final class Stalls {

    static final long SHORTEST_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final int CAPACITY = 4_096;

    /** Times are those of {@link System#nanoTime()}. */
    record Stall(String activity, long from, long to) {}

    private final Deque<Stall> latest = new ArrayDeque<>();

    synchronized void add(Stall stall) {
        if (latest.size() == CAPACITY) {
            latest.removeFirst();
        }
        latest.addLast(stall);
    }

    synchronized List<Stall> latest() {
        return List.copyOf(latest);
    }
}
