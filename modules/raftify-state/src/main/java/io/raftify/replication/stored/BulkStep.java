package io.raftify.replication.stored;

import org.jspecify.annotations.Nullable;

/**
 * Decides where one step of a bulk change ends: early enough that other commands wait briefly, and that one more entry with the largest
 * values stays within the {@link WriteBudget}. Members must agree on it, so the limits are part of the log format.
 */
public final class BulkStep {

    public static final int MAX_ENTRIES = 1_000;
    private static final long MAX_BYTES = 4 << 20;

    /** Null in a plain unit test. */
    private final @Nullable WriteBudget budget = WriteBudget.current();

    private int entries;
    private long bytesRead;

    /** Always true for the first entry. Everything that the command has written counts, in any map. */
    public boolean hasRoom() {
        long written = budget == null ? 0 : budget.bytes();
        return entries == 0 || (entries < MAX_ENTRIES && bytesRead + written < MAX_BYTES);
    }

    /** Counts an entry, with the stored value that was read for it. */
    public void count(@Nullable Object read) {
        entries++;
        bytesRead += (budget == null ? ValueSize.NARROW : budget.sizes()).of(read);
    }
}
