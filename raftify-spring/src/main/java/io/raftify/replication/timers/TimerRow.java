package io.raftify.replication.timers;

import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.UUID;

/**
 * A pending timer or effect. It has no payload, which two versions of an application could serialize differently.
 *
 * @param due cluster time in milliseconds
 * @param index the log entry that scheduled it
 */
public record TimerRow(String task, String key, long due, long index) {

    static final Comparator<TimerRow> EARLIEST_FIRST = Comparator.comparingLong(TimerRow::due)
            .thenComparingLong(TimerRow::index)
            .thenComparing(TimerRow::key);

    /** Comparable, so that keys with colliding hash codes do not degrade a hash map. */
    record Name(String task, String key) implements Comparable<Name> {

        @Override
        public int compareTo(Name other) {
            return task.equals(other.task) ? key.compareTo(other.key) : task.compareTo(other.task);
        }
    }

    Name name() {
        return new Name(task, key);
    }

    /** Must stay the same across releases: receivers deduplicate by it, and replay records hold sums of it. */
    UUID id() {
        ByteBuffer bytes =
                ByteBuffer.allocate(2 * Long.BYTES + Integer.BYTES + Character.BYTES * (task.length() + key.length()));
        bytes.putLong(due)
                .putLong(index)
                .putInt(task.length())
                .asCharBuffer()
                .put(task)
                .put(key);
        return UUID.nameUUIDFromBytes(bytes.array());
    }
}
