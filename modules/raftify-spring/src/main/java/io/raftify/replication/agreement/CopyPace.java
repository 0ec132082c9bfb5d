package io.raftify.replication.agreement;

import java.util.concurrent.TimeUnit;

/**
 * Decides when the next copy of a peer's state starts, so that the peers keep time for commands. It reads no clock: all times are the
 * caller's nanoseconds, of which only differences count. Used by one thread.
 */
public final class CopyPace {

    /** Between routine copies, which nobody waits for. They keep the last copy before a switch short. */
    private static final long SHORTEST_PAUSE = TimeUnit.MILLISECONDS.toNanos(500);

    /** Routine copies take at most about a tenth of the time. */
    private static final int PAUSE_PER_COPY = 10;

    private static final long LONGEST_PAUSE = TimeUnit.SECONDS.toNanos(10);
    private static final long RETRY_PAUSE = TimeUnit.MILLISECONDS.toNanos(50);

    /** Each attempt at a state that does not fit can leave rows on the disk until the next snapshot. */
    private static final long UNFIT_PAUSE = TimeUnit.MILLISECONDS.toNanos(2_500);

    private static final long NEVER = Long.MAX_VALUE;

    /**
     * Who waits for the next copy.
     *
     * @param urgent whether the rules wait for something, or rehearse a switch
     * @param awaited whether a caller waits, or the member needs the copy to apply entries again
     * @param affordable whether the member's budget for background work has time left
     */
    public record Demand(boolean urgent, boolean awaited, boolean affordable) {}

    /**
     * What a copy has fetched.
     *
     * @param large see {@link LargeCopies}
     * @param bytes the size of the rows that stay in tables
     * @param limit the size of the largest difference that fits the heap
     */
    public record Fetched(boolean large, long bytes, long limit) {}

    private long notBefore;
    private long routineAt;
    private long lastStart;
    private boolean lastWasLarge;

    /** The first copy is due at once. */
    public CopyPace(long now) {
        this.notBefore = now;
        this.routineAt = now;
        this.lastStart = now;
    }

    public boolean isDue(long now, Demand demand) {
        if (now - notBefore < 0) {
            return false;
        }
        return now - routineAt >= 0 || demand.urgent() || (demand.awaited() && demand.affordable());
    }

    /** The copy is in place. */
    public void copied(long start, long end, Fetched fetched) {
        // If a prompt copy was large again, haste only stalls the source.
        long untilHalfFull = fetched.large() && lastWasLarge ? NEVER : untilHalfFull(fetched, start - lastStart);
        notBefore = end;
        routineAt = start + Math.min(end - start + pauseAfter(start, end), untilHalfFull);
        lastWasLarge = fetched.large();
        lastStart = start;
    }

    /** This member's build cannot hold the copied state. */
    public void didNotFit(long start, long end) {
        notBefore = end + Math.max(UNFIT_PAUSE, pauseAfter(start, end));
        routineAt = end + pauseAfter(start, end);
    }

    /**
     * The copy has failed for another reason.
     *
     * @param lasting whether the copies have failed for longer than an election takes
     */
    public void failed(long start, long end, boolean lasting) {
        notBefore = end + (lasting ? pauseAfter(start, end) : RETRY_PAUSE);
        routineAt = end + pauseAfter(start, end);
    }

    /** How long the changes take to fill half of a difference, if they go on as in the time that this copy has covered. */
    private static long untilHalfFull(Fetched fetched, long covered) {
        return (long) ((double) covered * fetched.limit() / 2 / Math.max(1, fetched.bytes()));
    }

    private static long pauseAfter(long start, long end) {
        return Math.clamp(PAUSE_PER_COPY * (end - start), SHORTEST_PAUSE, LONGEST_PAUSE);
    }
}
