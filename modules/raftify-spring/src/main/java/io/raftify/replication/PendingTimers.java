package io.raftify.replication;

import io.raftify.annotation.Attempt;
import io.raftify.node.ClusterClock;
import io.raftify.node.RaftException;
import io.raftify.node.ReadUnavailableException;
import io.raftify.replication.model.StateGate;
import io.raftify.replication.timers.TaskCounts;
import io.raftify.replication.timers.TaskHandlers;
import io.raftify.replication.timers.TaskOperations;
import io.raftify.replication.timers.TaskStatus;
import io.raftify.replication.timers.TimerLifecycle;
import io.raftify.replication.timers.TimerRow;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * This member's view of the pending timers and effects, for monitoring, operators and tests. Available as a bean; thread-safe. Not for commands.
 *
 * <p>The actuator's {@code rafttimers} endpoint answers with the cluster {@code time}, and the totals {@code pending} and
 * {@code deadLetters}. Its {@code tasks[]} has {@code task}, {@code kind}, {@code pending}, {@code deadLetters},
 * {@code overdueMillis}, {@code schedule} and {@code nextRun}. There {@code completed}, {@code failures} and {@code stuck} count only
 * the runs on this member. Its {@code timers[]} has {@code task}, {@code key}, {@code kind}, {@code due}, {@code index}, the effect's
 * {@code id}, {@code failures}, {@code lastError}, {@code dead} and {@code nextAttempt}.
 *
 * <p>The routes {@code retry} and {@code cancel} return the number of affected rows as {@code changed}. They answer 409 if a
 * {@code key} matches nothing. Their audit event has the {@code task}, {@code key}, {@code changed}, {@code status} and
 * {@code action}. The action is {@code RETRY_TIMER}, {@code CANCEL_TIMER}, {@code RETRY_FAILED_EFFECTS}, {@code RETRY_DEAD_LETTERS} or
 * {@code CANCEL_DEAD_LETTERS}.
 */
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
     * @param pending without dead letters
     * @param overdueMillis how long ago the earliest row, or the next run of a recurring task, was due; 0 if none is due, or the member is not running
     */
    public record Task(String task, Kind kind, int pending, long overdueMillis, long completed, long failures) {}

    /**
     * One pending timer or effect.
     *
     * @param index the log entry that scheduled it
     * @param failures the failed attempts
     */
    public record Row(String task, String key, Kind kind, Instant due, long index, int failures) {}

    /**
     * The state of one task beyond its totals.
     *
     * @param stuck the attempts on this member that have exceeded their timeout and are still running
     * @param schedule describes when a recurring task runs; null for any other task
     * @param nextRun null unless the task recurs and its series has started
     * @since 0.1.0
     */
    public record TaskDetails(
            String task,
            long deadLetters,
            int stuck,
            @Nullable String schedule,
            @Nullable Instant nextRun) {}

    /**
     * A row with the state of its attempts.
     *
     * @param id the id of an effect's {@link Attempt}
     * @param nextAttempt null for a dead letter
     * @param lastError a summary of the latest failure, which may quote application data; null if there was none. For a timer, it
     *     is the class of the exception
     * @since 0.1.0
     */
    public record RowDetails(
            Row row,
            String id,
            @Nullable Instant nextAttempt,
            @Nullable String lastError) {}

    private final @Nullable TaskHandlers handlers;
    private final StateGate gate;
    private final ClusterClock clock;
    private final TimerLifecycle lifecycle;

    /** @param handlers null on a client */
    PendingTimers(@Nullable TaskHandlers handlers, StateGate gate, ClusterClock clock, TimerLifecycle lifecycle) {
        this.handlers = handlers;
        this.gate = gate;
        this.clock = clock;
        this.lifecycle = lifecycle;
    }

    private TaskHandlers handlers() {
        if (handlers == null) {
            throw new IllegalStateException(
                    "A client has no timers or effects. Use PendingTimers on a member, or its rafttimers endpoint.");
        }
        return handlers;
    }

    /** The number of pending timers and effects, without dead letters. */
    public int size() {
        return saturated(handlers().table().size());
    }

    private static int saturated(long count) {
        return (int) Math.min(count, Integer.MAX_VALUE);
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
        return handlers().names().stream().map(this::task).toList();
    }

    /**
     * The totals of a task.
     *
     * @throws IllegalArgumentException if it has no handler
     */
    public Task task(String task) {
        requireHandler(task);
        TaskStatus status = lifecycle.status();
        long overdue = status == null
                ? 0
                : fromTables(
                        () -> time().map(now -> status.overdueMillis(task, now.toEpochMilli()))
                                .orElse(0L),
                        () -> 0L);
        TaskCounts counts = lifecycle.counts();
        return new Task(
                task,
                kind(task),
                saturated(handlers().table().pending(task)),
                overdue,
                counts.completed(task).sum(),
                counts.failures(task).sum());
    }

    /**
     * The dead letters, blocked attempts and schedule of a task.
     *
     * @throws IllegalArgumentException if it has no handler
     * @since 0.1.0
     */
    public TaskDetails details(String task) {
        requireHandler(task);
        TaskStatus status = lifecycle.status();
        return new TaskDetails(
                task,
                handlers().table().deadLetterCount(task),
                lifecycle.counts().stuck(task).get(),
                status == null ? null : status.schedule(task),
                status == null ? null : status.nextRun(task));
    }

    /**
     * The rows that are due first.
     *
     * @param task null for all tasks
     * @throws IllegalArgumentException if the task has no handler, or the limit is not between 0 and {@value #MAX_LISTED}
     * @throws ReadUnavailableException if the rows are on disk and the member has stopped
     */
    public List<Row> earliest(@Nullable String task, int limit) {
        return pending(task, limit).stream().map(RowDetails::row).toList();
    }

    /**
     * Like {@link #earliest}, with details.
     *
     * @since 0.1.0
     */
    public List<RowDetails> pending(@Nullable String task, int limit) {
        return list(task, false, limit);
    }

    /**
     * Like {@link #pending}, for the timers that have thrown and the effects that have used up their attempts.
     *
     * @since 0.1.0
     */
    public List<RowDetails> deadLetters(@Nullable String task, int limit) {
        return list(task, true, limit);
    }

    private List<RowDetails> list(@Nullable String task, boolean dead, int limit) {
        if (limit < 0 || limit > MAX_LISTED) {
            throw new IllegalArgumentException(
                    "The limit must be between 0 and " + MAX_LISTED + ", but is " + limit + ".");
        }
        if (task != null) {
            requireHandler(task);
        }
        return fromTables(() -> handlers().table().first(task, dead, limit)).stream()
                .map(this::describe)
                .toList();
    }

    /**
     * The pending row or dead letter of a key.
     *
     * @throws IllegalArgumentException if the task has no handler
     * @since 0.1.0
     */
    public Optional<RowDetails> find(String task, String key) {
        requireHandler(task);
        return fromTables(() -> Optional.ofNullable(handlers().table().get(task, key)))
                .map(this::describe);
    }

    private RowDetails describe(TimerRow row) {
        return new RowDetails(
                new Row(
                        row.task(),
                        row.key(),
                        kind(row.task()),
                        Instant.ofEpochMilli(row.due()),
                        row.index(),
                        row.failures()),
                row.id().toString(),
                row.state().getDead() ? null : Instant.ofEpochMilli(row.nextAttempt()),
                row.failures() == 0 ? null : row.state().getError());
    }

    /**
     * Runs a dead letter again, or a failed effect without its backoff. A dead letter keeps its id, joins the end of the queue and gets all
     * its attempts back. This and the next four methods are commands, and throw a {@link RaftException} like any other.
     *
     * @return false if the key has no timer or effect that has failed
     * @throws IllegalArgumentException if the task has no handler
     * @since 0.1.0
     */
    public boolean retry(String task, String key) {
        return operations(task).decide(task, key, true);
    }

    /**
     * Deletes a pending timer or effect, or a dead letter. An attempt that is running continues.
     *
     * @return false if the key has none
     * @throws IllegalArgumentException if the task sends a journal
     * @since 0.1.0
     */
    public boolean cancel(String task, String key) {
        handlers().checkCancel(task);
        return operations(task).decide(task, key, false);
    }

    /**
     * Runs all effects of a task that wait for a retry without their backoff, and returns their number. An effect that fails again
     * continues with its next backoff. Dead letters are left alone, except one that uses up its attempts during this call.
     *
     * @since 0.1.0
     */
    public long retryFailed(String task) {
        TaskOperations operations = operations(task);
        return fromTables(() -> operations.retryFailed(task));
    }

    /**
     * Retries all dead letters of a task, in their original order, and returns their number.
     *
     * @since 0.1.0
     */
    public long retryDeadLetters(String task) {
        return operations(task).decideDeadLetters(task, true);
    }

    /**
     * Deletes all dead letters of a task, and returns their number.
     *
     * @since 0.1.0
     */
    public long cancelDeadLetters(String task) {
        return operations(task).decideDeadLetters(task, false);
    }

    private TaskOperations operations(String task) {
        requireHandler(task);
        if (gate.inside() != StateGate.Inside.NOTHING) {
            throw new IllegalStateException("PendingTimers cannot change the task '" + task
                    + "' inside a command or query. In a command, use CommandContext.schedule or cancel.");
        }
        return lifecycle.operations();
    }

    /** Whether nothing is due or running, apart from effects that have failed and wait for their retry, and those in order behind them. */
    public boolean isIdle() {
        TaskStatus status = lifecycle.status();
        // Between two commands: a running handler may schedule a row that is due at once.
        return gate.shared(() -> fromTables(
                () -> time().filter(now -> status == null || status.isIdle(now.toEpochMilli()))
                        .isPresent(),
                () -> false));
    }

    /** The tables are closed while the member is stopped or installs a snapshot. */
    private static <T> T fromTables(Supplier<T> read, Supplier<T> ifClosed) {
        try {
            return read.get();
        } catch (UncheckedIOException closed) {
            return ifClosed.get();
        }
    }

    private static <T> T fromTables(Supplier<T> read) {
        return fromTables(read, () -> {
            throw new ReadUnavailableException(
                    "The timers cannot be read, because this member has stopped or is installing a snapshot. Ask another member.");
        });
    }

    private void requireHandler(String task) {
        if (!handlers().has(task)) {
            throw new IllegalArgumentException("There is no task '" + task + "'. Known tasks: "
                    + handlers().names());
        }
    }

    private Kind kind(String task) {
        if (!handlers().has(task)) {
            return Kind.RETIRED;
        }
        return handlers().timer(task) != null ? Kind.TIMER : Kind.EFFECT;
    }
}
