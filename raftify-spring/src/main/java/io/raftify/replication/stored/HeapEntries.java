package io.raftify.replication.stored;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The entries of a map that belongs to no member: in a plain unit test, and while its bean is being created. */
final class HeapEntries implements Entries {

    @SuppressWarnings("ArrayRecordComponent")
    private record HeapRow(byte[] position, Object key, Object value) implements Row {}

    private final NavigableMap<byte[], Row> rows = new TreeMap<>(Arrays::compareUnsigned);
    private @Nullable Class<?> keyClass;
    private long version;

    @Override
    public @Nullable Class<?> keyClass() {
        return keyClass;
    }

    @Override
    public @Nullable Row get(byte[] position) {
        return rows.get(position);
    }

    @Override
    public @Nullable Object put(byte[] position, Object key, Object value) {
        keyClass = key instanceof Enum<?> constant ? constant.getDeclaringClass() : key.getClass();
        return changed(rows.put(position, new HeapRow(position, Keys.asDecoded(key), value)));
    }

    @Override
    public @Nullable Object remove(byte[] position) {
        return changed(rows.remove(position));
    }

    private @Nullable Object changed(@Nullable Row previous) {
        version++;
        return previous == null ? null : previous.value();
    }

    @Override
    public void clear() {
        version++;
        rows.clear();
    }

    @Override
    public long size() {
        return rows.size();
    }

    @Override
    public List<Row> scan(byte @Nullable [] from, boolean inclusive, boolean descending, int limit) {
        NavigableMap<byte[], Row> ordered = descending ? rows.descendingMap() : rows;
        Map.Entry<byte[], Row> next = (from == null ? ordered : ordered.tailMap(from, inclusive)).firstEntry();
        return next == null ? List.of() : List.of(next.getValue());
    }

    @Override
    public long version() {
        return version;
    }
}
