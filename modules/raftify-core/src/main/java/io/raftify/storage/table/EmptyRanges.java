package io.raftify.storage.table;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Key ranges in which scans have found nothing but deletions. Later scans skip them, so that draining a range does not pass the
 * same deletions again for each row. Thread-safe, because readers add to it.
 */
final class EmptyRanges {

    /** From the first key of each range to the key after it. Ranges neither overlap nor touch. */
    private final NavigableMap<byte[], byte[]> ranges = new TreeMap<>(Keys.ORDER);

    /** Where a scan continues if the key is in a range; null otherwise. It skips no row that exists. */
    synchronized byte @Nullable [] skip(byte[] key, boolean descending) {
        Map.Entry<byte[], byte[]> range = containing(key);
        return range == null ? null : descending ? range.getKey() : range.getValue();
    }

    private Map.@Nullable Entry<byte[], byte[]> containing(byte[] key) {
        Map.Entry<byte[], byte[]> range = ranges.floorEntry(key);
        return range != null && Keys.isBelow(key, range.getValue()) ? range : null;
    }

    /** There is no row from {@code low} up to, but not including, {@code high}. */
    synchronized void add(byte[] low, byte[] high) {
        byte[] from = low;
        byte[] to = high;
        for (Map.Entry<byte[], byte[]> range = ranges.floorEntry(to);
                range != null && !Keys.isBelow(range.getValue(), from);
                range = ranges.floorEntry(to)) {
            ranges.remove(range.getKey());
            from = Keys.isBelow(range.getKey(), from) ? range.getKey() : from;
            to = Keys.isBelow(to, range.getValue()) ? range.getValue() : to;
        }
        put(from, to);
    }

    /** The key has a row now. */
    synchronized void exclude(byte[] key) {
        Map.Entry<byte[], byte[]> range = containing(key);
        if (range != null) {
            ranges.remove(range.getKey());
            put(range.getKey(), key);
            put(Keys.successor(key), range.getValue());
        }
    }

    private void put(byte[] low, byte[] high) {
        if (Keys.isBelow(low, high)) {
            ranges.put(low, high);
        }
    }
}
