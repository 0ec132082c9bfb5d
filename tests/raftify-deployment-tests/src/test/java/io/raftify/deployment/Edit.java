package io.raftify.deployment;

/** A change of the ledger's source or settings. Those that change behavior put their name into the answer or the booked line. */
enum Edit {
    /** Payments above 50 throw. */
    LIMIT,
    /** Payments have another result and another effect. */
    FEE,
    /** Payments have another result, but the same effect. */
    RESULT,
    /** A void command changes the heap differently. */
    SILENT_HEAP,
    /** A void command writes another key and value to a stored map. */
    SILENT_STORED,
    /** The same code reads another setting, so that a void command changes the heap differently. */
    SETTING,
    /** A timer books another line, and schedules another effect. */
    TIMER,
    ARGUMENT_FIELD,
    STATE_FIELD,
    /** The values of the wallets have another field, which is marked and stays null. */
    ADDED_FIELD,
    NEW_COMMAND,
    /** Payments have version 2 and an upcaster. */
    VERSION,
    /** A payment takes 10 ms, and only the payments and receipts can be read. Every build of a {@link BusyCluster} has this edit. */
    COSTLY,
    /** Payments have other code, but the same result and the same effect. */
    REFACTORING;

    /** Whether the edit changes the state without changing any result. */
    boolean isSilent() {
        return this == SILENT_HEAP || this == SILENT_STORED || this == SETTING || this == TIMER;
    }
}
