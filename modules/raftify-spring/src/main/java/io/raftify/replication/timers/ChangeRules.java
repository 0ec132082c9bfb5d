package io.raftify.replication.timers;

import io.raftify.replication.wire.Series;
import io.raftify.replication.wire.TaskChange;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Applies the changes that the leader and operators propose. The rules are part of the log format, and depend on no declaration of the
 * application. A change can be late or repeated, so each one checks the state that its proposer saw. Used with the table's monitor held.
 */
final class ChangeRules {

    /** The most dead letters that one change retries or cancels. */
    static final int DEAD_LETTERS_PER_CHANGE = 1_000;

    private final TimerTable table;

    ChangeRules(TimerTable table) {
        this.table = table;
    }

    /** The key of the run of a recurring task at this time. */
    static String keyOfRun(long time) {
        return Instant.ofEpochMilli(time).toString();
    }

    /** Returns the number of rows or series that changed. */
    int apply(TaskChange change, LogEntry entry) {
        String task = change.getTask();
        String key = RowKeys.fromUtf16(change.getKey());
        return switch (change.getKindCase()) {
            case COMPLETE -> complete(task, key, change.getComplete().getIndex());
            case FAIL -> fail(task, key, change.getFail(), entry.time());
            case RENUMBER -> renumber(task, entry);
            case DECIDE -> decide(task, key, change.getDecide(), entry);
            case RECUR -> recur(task, change.getRecur(), entry);
            case KIND_NOT_SET ->
                throw new IllegalArgumentException("A change has an unknown kind. Deploy a newer version of raftify.");
        };
    }

    /** The row of the key, unless a later entry has replaced it. */
    private @Nullable TimerRow scheduledBy(String task, String key, long index) {
        TimerRow row = table.get(task, key);
        return row != null && row.index() == index ? row : null;
    }

    int complete(String task, String key, long index) {
        TimerRow row = scheduledBy(task, key, index);
        if (row == null) {
            return 0;
        }
        table.replace(row, null);
        return 1;
    }

    int fail(String task, String key, TaskChange.Fail failure, long now) {
        TimerRow row = scheduledBy(task, key, failure.getIndex());
        if (row == null || row.state().getDead() || row.failures() != failure.getAttempt() - 1) {
            return 0;
        }
        table.replace(
                row,
                row.with(state -> state.setFailures(failure.getAttempt())
                        .setRetryAt(now + failure.getBackoffMillis())
                        .setDead(failure.getDead())
                        .setError(failure.getError())));
        return 1;
    }

    private int renumber(String task, LogEntry entry) {
        TimerRow row = table.head(task);
        // Once the row is due in the log, no later entry can put another one ahead of it.
        if (row == null
                || row.queuedAt() > entry.time()
                || !table.read(task, queue -> queue.needsRenumbering(row), false)) {
            return 0;
        }
        long position = table.nextPosition(entry);
        table.replace(row, row.with(state -> state.setPosition(position).setOvertaken(false)));
        return 1;
    }

    private int decide(String task, String key, TaskChange.Decide decision, LogEntry entry) {
        Stream<TimerRow> rows = decision.getDeadUpTo() == 0
                ? Stream.ofNullable(table.get(task, key))
                : table.read(task, queue -> queue.firstDead(DEAD_LETTERS_PER_CHANGE), List.<TimerRow>of()).stream()
                        .filter(row -> row.state().getSequence() <= decision.getDeadUpTo());
        List<TimerRow> affected =
                rows.filter(row -> !decision.getRetry() || row.failures() > 0).toList();
        for (TimerRow row : affected) {
            if (!decision.getRetry()) {
                table.replace(row, null);
            } else if (row.state().getDead()) {
                TimerRow renewed = TimerRow.of(row.task(), row.key(), row.due(), row.index());
                table.schedule(
                        renewed.with(state -> state.setQueuedAt(entry.time())
                                .setIdSeed(row.state().getIdSeed())),
                        entry);
            } else {
                table.replace(row, row.with(state -> state.setRetryAt(entry.time())));
            }
        }
        return affected.size();
    }

    private int recur(String task, TaskChange.Recur change, LogEntry entry) {
        Series before = table.series(task);
        if (!Objects.equals(before, change.hasExpected() ? change.getExpected() : null)) {
            return 0;
        }
        Series after = change.hasReplacement() ? change.getReplacement() : null;
        table.replace(task, after);
        if (before != null && after != null && after.getLast() != before.getLast()) {
            TimerRow previous = table.get(task, keyOfRun(before.getLast()));
            if (previous != null
                    && !previous.state().getDead()
                    && !after.getSchedule().getCatchUp()) {
                table.replace(previous, null);
            }
            TimerRow run = TimerRow.of(task, keyOfRun(after.getLast()), after.getLast(), entry.index());
            long seed = after.getIdSeed();
            table.schedule(run.with(state -> state.setIdSeed(seed)), entry);
        }
        return 1;
    }
}
