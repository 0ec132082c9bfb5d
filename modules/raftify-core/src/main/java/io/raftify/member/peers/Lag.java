package io.raftify.member.peers;

import java.util.concurrent.TimeUnit;

/** Measures in time how far one growing index trails another. Not thread-safe. */
public final class Lag {

    private static final long CAUGHT_UP_NANOS = TimeUnit.SECONDS.toNanos(2);

    private long mark;
    private long markedAt = System.nanoTime();

    public Lag(long ahead) {
        this.mark = ahead;
    }

    /** Returns whether the trailing index has just reached a recent position of the other. */
    public boolean catchesUp(long trailing, long ahead) {
        if (trailing < Math.min(mark, ahead)) {
            return false;
        }
        boolean recent = !isLong();
        mark = ahead;
        markedAt = System.nanoTime();
        return recent;
    }

    /** Whether the trailing index has certainly not caught up. */
    public boolean isLong() {
        return nanos() >= CAUGHT_UP_NANOS;
    }

    /** A lower bound of the lag. */
    long nanos() {
        return System.nanoTime() - markedAt;
    }
}
