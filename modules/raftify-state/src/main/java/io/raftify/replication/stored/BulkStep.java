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

    /**
     * Runs the action if the running command is rolled back, from format level 5 on.
     *
     * @since 0.1.0
     */
    public static void afterRollback(Runnable action) {
        WriteBudget running = WriteBudget.current();
        if (running != null) {
            running.afterRollback.add(action);
        }
    }

    /**
     * Reports the exception of a step. From format level 5 on, it fails an atomic command even if that command catches it.
     *
     * @since 0.1.0
     */
    public static void failed(Throwable thrown) {
        WriteBudget running = WriteBudget.current();
        if (running != null) {
            running.stepFailure = thrown;
        }
    }

    /** Always true for the first entry. Everything that the command has written counts, in any map. */
    public boolean hasRoom() {
        long written = budget == null ? 0 : budget.bytes();
        return entries == 0 || (entries < MAX_ENTRIES && bytesRead + written < MAX_BYTES);
    }

    /** Counts an entry, with the stored value that was read for it. */
    public void count(@Nullable Object read) {
        entries++;
        bytesRead += sizeOf(read, budget);
    }

    /**
     * The size that the running command counts for a value. Builds with different value types agree on it.
     *
     * @since 0.1.0
     */
    public static long sizeOf(Object value) {
        return sizeOf(value, WriteBudget.current());
    }

    private static long sizeOf(@Nullable Object value, @Nullable WriteBudget budget) {
        return (budget == null ? ValueSize.NARROW : budget.sizes()).of(value);
    }
}
