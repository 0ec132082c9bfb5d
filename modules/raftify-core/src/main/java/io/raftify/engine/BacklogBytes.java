package io.raftify.engine;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongUnaryOperator;

/** Adds up the sizes of a member's committed, undelivered entries. It reads each entry at most once. Not thread-safe. */
final class BacklogBytes {

    /** Bounds the time of one call. This is four times what an append brings, so the count catches up with the log. */
    static final int ENTRIES_PER_CALL = 4_096;

    /** Small entries are counted in runs of about this size. */
    static final long RUN_BYTES = 64 << 10;

    private record Run(long lastIndex, long bytes) {}

    private final LongUnaryOperator sizeOfEntry;
    private final Deque<Run> runs = new ArrayDeque<>();
    private long bytes;

    BacklogBytes(LongUnaryOperator sizeOfEntry) {
        this.sizeOfEntry = sizeOfEntry;
    }

    /** Whether the entries after {@code delivered}, up to {@code committed}, are known to take more than the limit. */
    boolean exceed(long limit, long delivered, long committed) {
        while (!runs.isEmpty() && runs.getFirst().lastIndex() <= delivered) {
            bytes -= runs.removeFirst().bytes();
        }
        long counted = runs.isEmpty() ? delivered : runs.getLast().lastIndex();
        long last = Math.min(committed, counted + ENTRIES_PER_CALL);
        for (long index = counted + 1; index <= last && bytes <= limit; index++) {
            add(index, sizeOfEntry.applyAsLong(index));
        }
        return delivered < committed && bytes > limit;
    }

    private void add(long index, long size) {
        boolean continuesRun = !runs.isEmpty() && runs.getLast().bytes() < RUN_BYTES;
        runs.add(new Run(index, size + (continuesRun ? runs.removeLast().bytes() : 0)));
        bytes += size;
    }
}
