package io.raftify.member.standby;

import io.raftify.seam.Referee;

/**
 * Decides whether a copy fetches another round of changes. While a large copy ran, more rows may have changed than the next difference
 * could hold, so that copy would be whole again.
 */
final class CopyRounds {

    private static final int MAX_FAILURES = 3;

    private final long limit;
    private long last;
    private boolean due;
    private int failures;

    /** Begins after the copy itself. */
    CopyRounds(Referee.CopySize copy) {
        this.limit = copy.limit();
        this.last = copy.fetched();
        this.due = copy.isLarge();
    }

    /**
     * Whether a round that fetches this many bytes takes so long that another one is worth its cost.
     *
     * @param limit the size of the largest difference that fits the heap
     */
    static boolean isWorthAnother(long fetched, long limit) {
        return fetched > limit / 4;
    }

    boolean isAnotherDue() {
        return due && failures < MAX_FAILURES;
    }

    /**
     * Counts a round that is applied.
     *
     * @param hadNewWholeTable whether the round has copied a table whole for the first time. Only later rounds can shrink for that table
     */
    void completed(long fetched, boolean hadNewWholeTable) {
        due = isWorthAnother(fetched, limit) && (fetched < last || hadNewWholeTable);
        last = fetched;
    }

    void failed() {
        failures++;
    }
}
