package io.raftify.replication.timers;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.node.StateTable;
import io.raftify.node.StateTables;
import io.raftify.replication.wire.TaskRow;
import io.raftify.replication.wire.TaskState;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rows of one task: a table by key, and an index for each state that a row can be in. Not thread-safe. */
final class TaskQueue {

    static final String TABLE_PREFIX = "task.";

    private final String task;
    private final Supplier<StateTables> tables;
    private final Set<String> tableNames = new HashSet<>();
    private final Supplier<StateTable> rows;

    /** The rows without a failure. */
    private final RowIndex fresh;

    /** The rows that wait for a retry, in the order of the queue. */
    private final RowIndex failed;

    /** The same rows, by the time of their retry. */
    private final RowIndex retries;

    private final RowIndex dead;

    private long pending;
    private long deadLetters;
    private long renumbered;

    TaskQueue(TaskState.Queue totals, Supplier<StateTables> tables) {
        this.task = totals.getTask();
        this.tables = tables;
        this.rows = table("rows");
        this.fresh = new RowIndex(table("fresh"), TimerRow::queuedAt, this::indexed);
        this.failed = new RowIndex(table("failed"), TimerRow::queuedAt, this::indexed);
        this.retries = new RowIndex(table("retries"), TimerRow::nextAttempt, this::indexed);
        this.dead = new RowIndex(table("dead"), row -> 0, this::indexed);
        this.pending = totals.getPending();
        this.deadLetters = totals.getDead();
        this.renumbered = totals.getRenumbered();
    }

    private Supplier<StateTable> table(String kind) {
        String name = TABLE_PREFIX + kind + "." + task;
        tableNames.add(name);
        return () -> tables.get().table(name);
    }

    boolean owns(String table) {
        return tableNames.contains(table);
    }

    boolean lacksRows() {
        return pending + deadLetters > 0
                && rows.get().scan(null, true, false, 1).isEmpty();
    }

    TaskState.Queue totals() {
        return TaskState.Queue.newBuilder()
                .setTask(task)
                .setPending(pending)
                .setDead(deadLetters)
                .setRenumbered(renumbered)
                .build();
    }

    long pending() {
        return pending;
    }

    long deadLetters() {
        return deadLetters;
    }

    @Nullable TimerRow get(String key) {
        byte[] inTable = RowKeys.inTable(key);
        byte[] state = rows.get().get(inTable);
        return state == null ? null : decode(inTable, state);
    }

    private TimerRow indexed(byte[] inTable) {
        return decode(inTable, Objects.requireNonNull(rows.get().get(inTable), "An index names a row that is missing"));
    }

    private TimerRow decode(byte[] inTable, byte[] bytes) {
        try {
            TaskRow state = TaskRow.parseFrom(bytes);
            return new TimerRow(task, RowKeys.fromTable(inTable, state), state);
        } catch (InvalidProtocolBufferException damaged) {
            throw new UncheckedIOException(damaged);
        }
    }

    /** Replaces a row. Null stands for none. */
    void replace(@Nullable TimerRow before, @Nullable TimerRow after) {
        byte[] inTable = RowKeys.inTable(
                Objects.requireNonNull(after != null ? after : before).key());
        if (before != null) {
            indexesOf(before).forEach(index -> index.remove(before));
            count(before, -1);
        }
        if (after == null) {
            rows.get().remove(inTable);
            return;
        }
        rows.get().put(inTable, after.state().toByteArray());
        indexesOf(after).forEach(index -> index.add(after, inTable));
        count(after, 1);
        renumbered = Math.max(renumbered, after.state().getPosition());
    }

    private void count(TimerRow row, int change) {
        if (row.state().getDead()) {
            deadLetters += change;
        } else {
            pending += change;
        }
    }

    private List<RowIndex> indexesOf(TimerRow row) {
        if (row.state().getDead()) {
            return List.of(dead);
        }
        return row.failures() == 0 ? List.of(fresh) : List.of(failed, retries);
    }

    /** The first pending rows, in the order of the queue. */
    List<TimerRow> first(int limit) {
        return pending == 0
                ? List.of()
                : Stream.concat(fresh.first(limit).stream(), failed.first(limit).stream())
                        .sorted(TimerRow.QUEUE_ORDER)
                        .limit(limit)
                        .toList();
    }

    List<TimerRow> firstDead(int limit) {
        return dead.first(limit);
    }

    /** The end of the rows that wait for a retry; null if there is none. */
    RowIndex.@Nullable Place lastFailed() {
        return failed.last();
    }

    /** Rows that wait for a retry; see {@link RowIndex#between}. A retry does not change their places. */
    List<Map.Entry<RowIndex.Place, TimerRow>> failedBetween(
            RowIndex.@Nullable Place after, RowIndex.Place last, int limit) {
        return failed.between(after, last, limit);
    }

    /** Whether the row must get a new position before it runs in order, because an earlier run may have had a greater one. */
    boolean needsRenumbering(TimerRow row) {
        return row.state().getOvertaken() || row.position() < renumbered;
    }

    /** Whether the next attempt of some row is due, whether it is taken or not. */
    boolean hasDue(long now) {
        return Stream.of(fresh, retries)
                .flatMap(index -> index.first(1).stream())
                .anyMatch(row -> row.nextAttempt() <= now);
    }

    /** See {@link RowIndex#nextTime}. */
    long nextTime(long now) {
        return pending == 0 ? Long.MAX_VALUE : Math.min(fresh.nextTime(now), retries.nextTime(now));
    }

    /** Up to {@code limit} rows of each index that can be taken now. */
    Stream<TimerRow> ready(long now, int limit) {
        return Stream.concat(fresh.ready(now, limit).stream(), retries.ready(now, limit).stream());
    }

    void take(TimerRow row) {
        (row.failures() == 0 ? fresh : retries).take(row);
    }

    void offer(TimerRow row) {
        indexesOf(row).forEach(index -> index.offer(row));
    }

    /** Fixes all rows of a table in the heap, which returns them in one scan. The result decodes them. */
    Supplier<List<TimerRow>> capture() {
        List<Map.Entry<byte[], byte[]>> stored = rows.get().scan(null, true, false, Integer.MAX_VALUE);
        return () -> stored.stream()
                .map(entry -> decode(entry.getKey(), entry.getValue()))
                .toList();
    }
}
