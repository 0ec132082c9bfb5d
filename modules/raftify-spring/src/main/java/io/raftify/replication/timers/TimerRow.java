package io.raftify.replication.timers;

import io.raftify.replication.wire.TaskChange;
import io.raftify.replication.wire.TaskRow;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.UUID;
import java.util.function.UnaryOperator;

/** A pending timer or effect, or a dead letter. It has no payload, which two versions of an application could serialize differently. */
public record TimerRow(String task, String key, TaskRow state) {

    /** The order of format levels 1 and 2, which store no sequence. */
    static final Comparator<TimerRow> EARLIEST_FIRST = Comparator.comparingLong(TimerRow::due)
            .thenComparingLong(TimerRow::index)
            .thenComparing(TimerRow::key);

    static final Comparator<TimerRow> QUEUE_ORDER =
            Comparator.comparingLong(TimerRow::queuedAt).thenComparingLong(row -> row.state.getSequence());

    /** Comparable, so that keys with colliding hash codes do not degrade a hash map. */
    record Name(String task, String key) implements Comparable<Name> {

        @Override
        public int compareTo(Name other) {
            return task.equals(other.task) ? key.compareTo(other.key) : task.compareTo(other.task);
        }
    }

    /** A row that has not joined a queue yet. */
    static TimerRow of(String task, String key, long due, long index) {
        TaskRow.Builder state = TaskRow.newBuilder().setDue(due).setIndex(index);
        if (RowKeys.needsHash(key)) {
            state.setKey(RowKeys.toUtf16(key));
        }
        return new TimerRow(task, key, state.build());
    }

    TimerRow with(UnaryOperator<TaskRow.Builder> change) {
        return new TimerRow(task, key, change.apply(state.toBuilder()).build());
    }

    Name name() {
        return new Name(task, key);
    }

    /** Cluster time in milliseconds. */
    public long due() {
        return state.getDue();
    }

    /** The log entry that scheduled it. */
    public long index() {
        return state.getIndex();
    }

    public int failures() {
        return state.getFailures();
    }

    /** The due time, or the time at which an operator retried the dead letter. */
    public long queuedAt() {
        return state.getQueuedAt() != 0 ? state.getQueuedAt() : due();
    }

    public long nextAttempt() {
        return failures() > 0 ? state.getRetryAt() : queuedAt();
    }

    long position() {
        return state.getPosition() != 0 ? state.getPosition() : state.getSequence();
    }

    /** Starts a change of this row. */
    TaskChange.Builder change() {
        return TaskChange.newBuilder().setTask(task).setKey(RowKeys.toUtf16(key));
    }

    /** Must stay the same across releases: receivers deduplicate by it, and replay records hold sums of it. */
    public UUID id() {
        ByteBuffer bytes =
                ByteBuffer.allocate(2 * Long.BYTES + Integer.BYTES + Character.BYTES * (task.length() + key.length()));
        bytes.putLong(due())
                .putLong(state.getIdSeed() != 0 ? state.getIdSeed() : index())
                .putInt(task.length())
                .asCharBuffer()
                .put(task)
                .put(key);
        return UUID.nameUUIDFromBytes(bytes.array());
    }
}
