package io.raftify.replication.timers;

import io.raftify.node.RaftException;
import io.raftify.replication.ReplicatedMethod;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposes the due timers of all tasks, oldest first, and deletes the rows of retired tasks. Correctness does not depend on it: every
 * member checks a timer's entry against the table. Used by the runner's thread.
 */
final class TimerLane {

    private static final Logger log = LoggerFactory.getLogger(TimerRunner.class);
    private static final int MAX_PROPOSALS = 256;
    private static final long EARLY_MILLIS = 50;
    private static final long RETRY_MILLIS = 1_000;

    private final RunnerContext context;
    private final TaskHandlers tasks;
    private final TimerTable table;
    private final Set<TimerRow.Name> busy = new HashSet<>();
    private final Set<String> reportedHeldBack = new HashSet<>();
    private final Set<String> reportedRetired = new HashSet<>();
    private final Map<String, TaskLog> logs = new HashMap<>();

    TimerLane(RunnerContext context) {
        this.context = context;
        this.tasks = context.tasks();
        this.table = context.table();
    }

    /** Whether this version has retired the task. The series of a recurring task ends before its rows are deleted. */
    boolean isRetired(String task) {
        return !tasks.has(task) && table.series(task) == null;
    }

    /** @param ready the tasks that have work now */
    void start(List<String> ready, long now) {
        List<String> own =
                ready.stream().filter(task -> isRetired(task) || canFire(task)).toList();
        while (busy.size() < MAX_PROPOSALS) {
            List<TimerRow> rows = table.take(own, now, MAX_PROPOSALS - busy.size());
            if (rows.isEmpty()) {
                break;
            }
            rows.forEach(this::propose);
        }
        own.stream()
                .filter(this::isRetired)
                .forEach(task ->
                        table.first(task, true, MAX_PROPOSALS - busy.size()).forEach(this::propose));
    }

    private boolean canFire(String task) {
        ReplicatedMethod timer = tasks.timer(task);
        if (timer == null) {
            return false;
        }
        String reason = context.proposer().heldBack(timer);
        if (reason == null) {
            reportedHeldBack.remove(task);
        } else if (reportedHeldBack.add(task)) {
            log.warn("Timers of the task '{}' are due, but have to wait. {}", task, reason);
        }
        return reason == null;
    }

    private void propose(TimerRow row) {
        // The row of a busy key is offered again when the key is released.
        if (!busy.add(row.name())) {
            return;
        }
        ReplicatedMethod timer = tasks.timer(row.task());
        if (timer == null && reportedRetired.add(row.task())) {
            log.warn(
                    "The task '{}' has no handler in this version, so its dead letters and due rows are deleted. To keep the remaining ones, deploy the handler again.",
                    row.task());
        }
        var unused = timer == null
                ? context.updates().complete(row, true).thenRun(() -> release(row))
                : context.proposer()
                        .proposeSafely(timer, arguments(timer, row.key()))
                        .whenCompleteAsync((value, failure) -> ended(row, failure), context.thread());
    }

    private static @Nullable Object[] arguments(ReplicatedMethod timer, String key) {
        @Nullable Object[] arguments = new @Nullable Object[timer.method().getParameterCount()];
        if (!timer.argumentTypes().isEmpty()) {
            arguments[timer.contextParameter() == 0 ? 1 : 0] = key;
        }
        return arguments;
    }

    private void ended(TimerRow row, @Nullable Throwable failure) {
        String task = row.task();
        boolean consumed = false;
        TimerRow current;
        try {
            current = table.get(task, row.key());
            consumed = !row.equals(current);
        } finally {
            if (consumed) {
                release(row);
            } else {
                // After a success, the row is still there only if the entry's time was before the estimate.
                var unused = context.thread()
                        .schedule(
                                () -> release(row),
                                failure == null ? EARLY_MILLIS : RETRY_MILLIS,
                                TimeUnit.MILLISECONDS);
            }
        }
        if (failure instanceof RaftException) {
            log.debug("An entry for the task '{}' was not committed, and is retried", task, failure);
        } else if (failure != null) {
            context.counts().failures(task).increment();
            String action = current != null && current.state().getDead()
                    ? "It is now a dead letter. Fix the cause below, then run 'raftify timers retry'."
                    : "It has left no dead letter. Fix the cause below, and schedule the key again unless it is pending.";
            logs.computeIfAbsent(task, name -> new TaskLog())
                    .warn(
                            () -> "The timer '" + task + "' with the key '" + TaskLog.printable(row.key())
                                    + "' has failed. " + action,
                            failure);
        } else if (consumed) {
            context.counts().completed(task).increment();
        }
    }

    private void release(TimerRow row) {
        busy.remove(row.name());
        context.wake().run();
        table.offer(row.task(), row.key());
    }
}
