package io.raftify.member.standby;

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

    /**
     * Begins after the copy itself.
     *
     * @param limit the size of the largest difference that fits the heap
     * @param copied the size of the rows that the copy has fetched
     */
    CopyRounds(long limit, long copied) {
        this.limit = limit;
        this.last = copied;
        this.due = copied > limit;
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
        due = fetched > limit / 4 && (fetched < last || hadNewWholeTable);
        last = fetched;
    }

    void failed() {
        failures++;
    }
}
