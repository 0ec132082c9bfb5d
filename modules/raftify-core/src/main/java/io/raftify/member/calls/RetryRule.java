package io.raftify.member.calls;

import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Decides when one call is sent again, and whether it keeps its position among the commands. It has no clock. Not thread-safe. */
@NullMarked
final class RetryRule {

    static final long LONGEST_PAUSE_MILLIS = 100;

    private static final long SHORTEST_PAUSE_MILLIS = 5;

    /** So many doublings exceed the longest pause. */
    private static final int MAX_DOUBLINGS = 5;

    /** A command loses its position when a connected transport has failed it more often than this. */
    static final int FAILURES_IN_ORDER = 2;

    private int attempts;
    private int transportFailures;

    /** The member that has not taken the last attempt. A new leader gets the entry without a pause. */
    private @Nullable String failedAt;

    private long notBefore;

    void attemptBegun() {
        attempts++;
    }

    /** A connected transport has failed an attempt. Returns whether the command keeps its position. */
    boolean transportFailed() {
        return ++transportFailures <= FAILURES_IN_ORDER;
    }

    /**
     * Begins the pause after an attempt, and returns its end. Half of it is random, so that callers who have failed together do not
     * return together.
     */
    long pause(String leader, long now, RandomGenerator random) {
        long doubled = SHORTEST_PAUSE_MILLIS << Math.min(attempts - 1, MAX_DOUBLINGS);
        long half = Math.min(LONGEST_PAUSE_MILLIS, doubled) / 2;
        failedAt = leader;
        notBefore = now + TimeUnit.MILLISECONDS.toNanos(half + random.nextLong(half + 1));
        return notBefore;
    }

    /** Whether the call may be sent to that leader now. */
    boolean allows(String leader, long now) {
        return !leader.equals(failedAt) || now - notBefore >= 0;
    }
}
