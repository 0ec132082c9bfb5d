package io.raftify.replication.replay;

/** Tells from log time, without reading a clock, whether more than 2,000 commands a second are applied. */
public final class CommandRate {

    public static final long WINDOW_MILLIS = 100;
    public static final int HIGH_PER_WINDOW = 200;

    private long window;
    private long count;
    private long previousCount;

    /** Counts a command, and returns whether the rate is high. */
    boolean isHighAt(long logTimeMillis) {
        long current = logTimeMillis / WINDOW_MILLIS;
        if (current != window) {
            previousCount = current == window + 1 ? count : 0;
            count = 0;
            window = current;
        }
        return Math.max(++count, previousCount) > HIGH_PER_WINDOW;
    }
}
