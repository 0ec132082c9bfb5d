package io.raftify.replication.timers;

import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;

/**
 * What the parts of a {@link TimerRunner} share.
 *
 * @param thread the one thread on which they run
 * @param time reads cluster time in milliseconds
 * @param wake requests another pass
 */
record RunnerContext(
        TaskHandlers tasks,
        TaskProposer proposer,
        RowUpdates updates,
        TaskCounts counts,
        ScheduledExecutorService thread,
        LongSupplier time,
        Runnable wake) {

    TimerTable table() {
        return tasks.table();
    }
}
