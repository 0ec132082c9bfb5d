package io.raftify.client.overload;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Decides whether a command has waited too long in a queue that the leader cannot see. Under lasting overload, every command would otherwise
 * leave that queue just before its deadline, and end with an unknown outcome. Thread-safe. Internal to raftify.
 *
 * @since 0.1.0
 */
@NullMarked
public final class LateCalls {

    private static final long TIME_TO_ANSWER_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** More than the second of work for which a leader refuses nothing. */
    private static final long MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

    /** The margin applies for this long after a refusal. */
    private static final long OVERLOAD_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A leader that takes longer than this refuses late commands itself. */
    private static final long LONGEST_LATENCY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** What exceeds this between two answers counts as a stall. */
    private static final long LONGEST_GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** The longest timeout of the commands that were refused in the present overload; 0 if there is no overload. */
    private long refusedTimeout;

    private long refusedAt;
    private long answeredAt;
    private long latency;

    /** A command that left the queue at that time has its result. The estimate rises only while answers flow, so a stall hardly changes it. */
    public synchronized void answered(long sentAt, long now) {
        long rise = Math.max(0, Math.min(now - answeredAt, LONGEST_GAP_NANOS)) / 2;
        latency = Math.min(Math.min(now - sentAt, latency + rise), LONGEST_LATENCY_NANOS);
        answeredAt = now;
    }

    /** Returns whether to refuse the command whose turn has come. All times are in nanoseconds. */
    public synchronized boolean refuses(long timeout, long left, long now) {
        if (now - refusedAt >= OVERLOAD_NANOS) {
            refusedTimeout = 0;
        }
        // The refusal of an impatient call says nothing about calls that have much more time.
        boolean overloaded = timeout / 2 < refusedTimeout;
        long needed = overloaded ? MARGIN_NANOS : Math.max(latency, Math.min(timeout / 10, TIME_TO_ANSWER_NANOS));
        if (left >= Math.min(needed, timeout / 2)) {
            return false;
        }
        refusedTimeout = Math.max(refusedTimeout, timeout);
        refusedAt = now;
        return true;
    }
}
