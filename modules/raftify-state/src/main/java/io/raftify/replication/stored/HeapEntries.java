package io.raftify.replication.stored;

import io.raftify.replication.stored.index.IndexComponents;
import io.raftify.replication.stored.keys.KeyPrefix;
import io.raftify.replication.stored.keys.Keys;
import io.raftify.replication.stored.keys.UnfitTypeException;
import io.raftify.replication.types.SealedTypes;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The entries of a map that belongs to no member: in a plain unit test, and while its bean is being created. */
final class HeapEntries implements Entries {

    @SuppressWarnings("ArrayRecordComponent")
    record HeapRow(byte[] position, Object key, Object value) implements Row {

        @Override
        public Object value() {
            return ValueCopies.of(value);
        }
    }

    private final NavigableMap<byte[], Row> rows = new TreeMap<>(Arrays::compareUnsigned);
    private final Map<Class<?>, HeapIndex> indexes = new LinkedHashMap<>();
    private final Map<Class<?>, IllegalArgumentException> unfitIndexes = new HashMap<>();
    private @Nullable Object latestKey;
    private long version;

    @Override
    public @Nullable Class<?> keyClass() {
        return latestKey == null ? null : SealedTypes.classOf(latestKey);
    }

    @Override
    public byte[] encodePrefix(Object prefix, @Nullable Object key) {
        Object sample = latestKey != null ? latestKey : key;
        // Without a sample the map is empty. No key starts with null, so an iterator of the view stays empty too.
        return sample == null ? Keys.encodeComponent(null) : KeyPrefix.forKeysLike(prefix, sample);
    }

    @Override
    public @Nullable Row get(byte[] position) {
        return rows.get(position);
    }

    @Override
    public @Nullable Object put(byte[] position, Object key, Object value) {
        latestKey = key;
        return change(position, new HeapRow(position, Keys.asDecoded(key), ValueCopies.of(value)));
    }

    @Override
    public @Nullable Object remove(byte[] position) {
        return change(position, null);
    }

    private @Nullable Object change(byte[] position, @Nullable Row row) {
        Row previous = row == null ? rows.remove(position) : rows.put(position, row);
        indexes.values().forEach(index -> index.changed(position, row));
        version++;
        return previous == null ? null : previous.value();
    }

    @Override
    public void clear() {
        version++;
        rows.clear();
        indexes.values().forEach(HeapIndex::clear);
    }

    @Override
    public long size() {
        return rows.size();
    }

    @Override
    public List<Row> scan(byte @Nullable [] from, boolean inclusive, boolean descending, int limit) {
        return first(rows, from, inclusive, descending);
    }

    static List<Row> first(
            NavigableMap<byte[], Row> rows, byte @Nullable [] from, boolean inclusive, boolean descending) {
        NavigableMap<byte[], Row> ordered = descending ? rows.descendingMap() : rows;
        Map.Entry<byte[], Row> next = (from == null ? ordered : ordered.tailMap(from, inclusive)).firstEntry();
        return next == null ? List.of() : List.of(next.getValue());
    }

    @Override
    public long version() {
        return version;
    }

    @Override
    public void declareIndex(Class<?> type) {
        if (!indexes.containsKey(type)) {
            try {
                IndexComponents.check(type);
            } catch (UnfitTypeException problem) {
                IllegalArgumentException unfit =
                        new IllegalArgumentException(problem.getMessage() + ". " + problem.fix());
                // The start names it together with all other problems, which a failing constructor would prevent.
                if (!isCreatingABean()) {
                    throw unfit;
                }
                unfitIndexes.put(type, unfit);
            }
            indexes.put(type, new HeapIndex(type, rows.values(), this::version));
        }
    }

    @Override
    public Set<Class<?>> indexTypes() {
        return Collections.unmodifiableSet(indexes.keySet());
    }

    @Override
    public SortedRows index(Class<?> type) {
        if (unfitIndexes.containsKey(type)) {
            throw unfitIndexes.get(type);
        }
        return Objects.requireNonNull(indexes.get(type));
    }

    private static boolean isCreatingABean() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName()
                        .equals("org.springframework.beans.factory.support.SimpleInstantiationStrategy")));
    }
}
