package io.raftify.deployment;

/** An append-only list of the ledger. */
enum Book {
    PAYMENTS,
    /** A stored map with the lines of {@link #PAYMENTS}. */
    RECEIPTS,
    NOTES,
    STAMPS,
    /** Written by timers, some time after the call. */
    REMINDERS
}
