package io.raftify.replication;

import io.raftify.node.ClusterClock;
import io.raftify.node.ReadUnavailableException;
import io.raftify.replication.model.StateGate;
import io.raftify.replication.timers.TaskCounts;
import io.raftify.replication.timers.TaskHandlers;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** This member's view of the pending timers and effects, for monitoring and tests. Available as a bean; thread-safe. Not for commands. */
public final class PendingTimers {

    /** The largest limit of {@link #earliest}. */
    public static final int MAX_LISTED = 1_000;

    /** What handles a task. */
    public enum Kind {
        TIMER,
        EFFECT,
        /** The handler was removed; its rows are deleted when they are due. */
        RETIRED
    }

    /**
     * The totals of one task. The counters cover what this process has run as the leader.
     *
     * @param overdueMillis how long ago the earliest row was due; 0 if none is due, or the member is not running
     */
    public record Task(String task, Kind kind, int pending, long overdueMillis, long completed, long failures) {}

    /**
     * One pending timer or effect.
     *
     * @param index the log entry that scheduled it
     * @param failures the failed attempts on this member
     */
    public record Row(String task, String key, Kind kind, Instant due, long index, int failures) {}

    private final TaskHandlers handlers;
    private final StateGate gate;
    private final ClusterClock clock;
    private final TaskCounts counts;

    PendingTimers(TaskHandlers handlers, StateGate gate, ClusterClock clock, TaskCounts counts) {
        this.handlers = handlers;
        this.gate = gate;
        this.clock = clock;
        this.counts = counts;
    }

    /** The number of pending timers and effects. */
    public int size() {
        return handlers.table().size();
    }

    /** Cluster time; empty if the member is not running. */
    public Optional<Instant> time() {
        try {
            return Optional.of(clock.instant());
        } catch (ReadUnavailableException stopped) {
            return Optional.empty();
        }
    }

    /** Every task that has a handler, ordered by name. */
    public List<Task> tasks() {
        return handlers.names().stream().map(this::task).toList();
    }

    /**
     * The totals of a task.
     *
     * @throws IllegalArgumentException if it has no handler
     */
    public Task task(String task) {
        long overdue = earliest(task, 1).stream()
                .findFirst()
                .flatMap(row ->
                        time().map(now -> Duration.between(row.due(), now).toMillis()))
                .orElse(0L);
        return new Task(
                task,
                kind(task),
                handlers.table().size(task),
                Math.max(0, overdue),
                counts.completed(task).sum(),
                counts.failures(task).sum());
    }

    /**
     * The rows that are due first.
     *
     * @param task null for all tasks
     * @throws IllegalArgumentException if the task has no handler, or the limit is not between 0 and {@value #MAX_LISTED}
     */
    public List<Row> earliest(@Nullable String task, int limit) {
        if (limit < 0 || limit > MAX_LISTED) {
            throw new IllegalArgumentException(
                    "The limit must be between 0 and " + MAX_LISTED + ", but is " + limit + ".");
        }
        if (task != null && !handlers.has(task)) {
            throw new IllegalArgumentException("There is no task '" + task + "'. Known tasks: " + handlers.names());
        }
        return handlers.table().earliest(name -> task == null || task.equals(name), limit).stream()
                .map(slot -> new Row(
                        slot.row.task(),
                        slot.row.key(),
                        kind(slot.row.task()),
                        Instant.ofEpochMilli(slot.row.due()),
                        slot.row.index(),
                        slot.failures))
                .toList();
    }

    /** Whether nothing is due or running, apart from effects that failed on this member and wait for their retry. */
    public boolean isIdle() {
        // Between two commands: a running handler may schedule a row that is due at once.
        return gate.shared(() -> time().filter(now -> handlers.table().isIdle(now.toEpochMilli()))
                .isPresent());
    }

    private Kind kind(String task) {
        if (!handlers.has(task)) {
            return Kind.RETIRED;
        }
        return handlers.timer(task) != null ? Kind.TIMER : Kind.EFFECT;
    }
}
