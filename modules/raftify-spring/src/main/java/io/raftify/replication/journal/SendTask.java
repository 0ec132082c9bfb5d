package io.raftify.replication.journal;

import io.raftify.annotation.CommandContext;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * Schedules the ordered effect that sends a journal. Every run sends whatever waits, so the keys only describe the backlog: each block of
 * unsent entries has its number as a pending key. The task's count, age and limit therefore apply to the entries.
 *
 * <p>Scheduling a key resets its age and its backoff, so only progress schedules one that waits. The keys are part of the stored format.
 */
@NullMarked
record SendTask(String journal, CommandContext context) {

    /** The number of entries for which one key stands. */
    static final long BLOCK = 1_000;

    /** The key that continues the work of a run. */
    private static final String AGAIN = "again";

    private static final Duration IDLE_PAUSE = Duration.ofSeconds(10);

    static String nameFor(String journal) {
        return journal + ".send";
    }

    /** Besides the full blocks, a partly sent block and {@link #AGAIN} can be pending. */
    static long maxPendingFor(long maxUnsent) {
        return maxUnsent / BLOCK + 2;
    }

    void added(long number, boolean isOnlyUnsentEntry) {
        if (isOnlyUnsentEntry || number % BLOCK == 0) {
            schedule(Long.toString(number / BLOCK), Duration.ZERO);
        }
    }

    /** Cancels the blocks that have been sent whole between these two numbers. */
    void cancelSent(long from, long to) {
        cancel(from / BLOCK, firstUnsentBlock(to));
    }

    void cancelAll(long sent, long last) {
        cancel(sent / BLOCK, last / BLOCK + 1);
    }

    /** Each run of a slow receiver would otherwise use up a key, although it has sent less than a block. */
    void keepIfUnsent(String key, long sent, long last) {
        if (last - sent >= BLOCK && !key.equals(AGAIN) && Long.parseLong(key) >= firstUnsentBlock(sent)) {
            schedule(key, Duration.ZERO);
        }
    }

    void runAgainNow() {
        schedule(AGAIN, Duration.ZERO);
    }

    /** Without new entries, only this run removes the kept ones, and notices a receiver that has gone back. */
    void runAgainLater() {
        schedule(AGAIN, IDLE_PAUSE);
    }

    private static long firstUnsentBlock(long sent) {
        return (sent + 1) / BLOCK;
    }

    private void schedule(String key, Duration delay) {
        context.schedule(nameFor(journal), key, delay);
    }

    private void cancel(long firstBlock, long endBlock) {
        for (long block = firstBlock; block < endBlock; block++) {
            context.cancel(nameFor(journal), Long.toString(block));
        }
    }
}
