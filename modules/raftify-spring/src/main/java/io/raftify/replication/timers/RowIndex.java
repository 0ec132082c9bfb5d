package io.raftify.replication.timers;

import io.raftify.node.StateTable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Some rows of one task, sorted by a time and their sequence. The table is replicated state. The cursor, which separates the rows that
 * this member has taken from the others, is local. Not thread-safe.
 */
final class RowIndex {

    /** A place in the index. No part is negative, so its bytes sort as it does. */
    record Place(long time, long sequence) implements Comparable<Place> {

        private static final Place START = new Place(0, 0);
        private static final Place END = new Place(Long.MAX_VALUE, 0);

        @Override
        public int compareTo(Place other) {
            return time != other.time ? Long.compare(time, other.time) : Long.compare(sequence, other.sequence);
        }

        private byte[] toBytes() {
            return ByteBuffer.allocate(2 * Long.BYTES)
                    .putLong(time)
                    .putLong(sequence)
                    .array();
        }

        private static Place of(byte[] bytes) {
            ByteBuffer buffer = ByteBuffer.wrap(bytes);
            return new Place(buffer.getLong(), buffer.getLong());
        }
    }

    private final Supplier<StateTable> table;
    private final ToLongFunction<TimerRow> time;
    private final Function<byte[], TimerRow> rows;

    /** Every row before this place has been taken. It also spares scans the deletions before it. */
    private Place cursor = Place.START;

    /** @param rows finds a row by its key in the table of rows */
    RowIndex(Supplier<StateTable> table, ToLongFunction<TimerRow> time, Function<byte[], TimerRow> rows) {
        this.table = table;
        this.time = time;
        this.rows = rows;
    }

    Place placeOf(TimerRow row) {
        return new Place(time.applyAsLong(row), row.state().getSequence());
    }

    void add(TimerRow row, byte[] key) {
        table.get().put(placeOf(row).toBytes(), key);
        offer(row);
    }

    void remove(TimerRow row) {
        table.get().remove(placeOf(row).toBytes());
    }

    /** The first rows, whether taken or not. */
    List<TimerRow> first(int limit) {
        List<TimerRow> found = new ArrayList<>();
        byte[] after = null;
        while (found.size() < limit) {
            List<Map.Entry<byte[], byte[]>> page = table.get().scan(after, false, false, limit - found.size());
            if (page.isEmpty()) {
                break;
            }
            page.forEach(entry -> found.add(rows.apply(entry.getValue())));
            after = page.get(page.size() - 1).getKey();
        }
        return found;
    }

    /** The place of the last row; null if there is none. */
    @Nullable Place last() {
        List<Map.Entry<byte[], byte[]>> page = table.get().scan(null, true, true, 1);
        return page.isEmpty() ? null : Place.of(page.get(0).getKey());
    }

    /** Some of the first rows after a place, or from the start for null, up to and including another; none only if there is none. */
    List<Map.Entry<Place, TimerRow>> between(@Nullable Place after, Place last, int limit) {
        return table.get().scan(after == null ? null : after.toBytes(), false, false, limit).stream()
                .map(entry -> Map.entry(Place.of(entry.getKey()), rows.apply(entry.getValue())))
                .takeWhile(entry -> entry.getKey().compareTo(last) <= 0)
                .toList();
    }

    /** No row that can be taken is earlier than the result. The result is after {@code now} unless such a row is ready. */
    long nextTime(long now) {
        ready(now, 1);
        return cursor.time();
    }

    /** Some of the first rows that are not taken and whose time has come; none only if there is none. */
    List<TimerRow> ready(long now, int limit) {
        if (cursor.time() > now) {
            return List.of();
        }
        List<Map.Entry<byte[], byte[]>> page = table.get().scan(cursor.toBytes(), true, false, limit);
        cursor = page.isEmpty() ? Place.END : Place.of(page.get(0).getKey());
        return page.stream()
                .takeWhile(entry -> Place.of(entry.getKey()).time() <= now)
                .map(entry -> rows.apply(entry.getValue()))
                .toList();
    }

    /** Takes the first row that is not taken yet. */
    void take(TimerRow row) {
        Place place = placeOf(row);
        cursor = new Place(place.time(), place.sequence() + 1);
    }

    /** Makes the row available again, and with it the taken rows after it. */
    void offer(TimerRow row) {
        Place place = placeOf(row);
        if (place.compareTo(cursor) < 0) {
            cursor = place;
        }
    }
}
