package io.raftify.replication.stored;

import io.raftify.replication.stored.Entries.Row;
import io.raftify.replication.stored.index.IndexComponents;
import io.raftify.replication.stored.index.IndexComponents.Source;
import io.raftify.replication.stored.keys.KeyOutput;
import io.raftify.replication.stored.keys.Keys;
import io.raftify.replication.stored.keys.UnfitTypeException;
import io.raftify.replication.types.SealedTypes;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;

/** An index of {@link HeapEntries}. It catches up with the map when it is read, so that a mismatch never fails a write. */
final class HeapIndex implements SortedRows {

    private final Class<?> type;
    private final LongSupplier version;
    private final Map<List<Class<?>>, List<Source>> sources = new HashMap<>();
    private final NavigableMap<byte[], Row> rows = new TreeMap<>(Arrays::compareUnsigned);

    /** By map key: the position of each indexed entry, and the entries that are not indexed yet. */
    private final Map<byte[], byte[]> positions = new TreeMap<>(Arrays::compareUnsigned);

    private final NavigableMap<byte[], Row> pending = new TreeMap<>(Arrays::compareUnsigned);

    HeapIndex(Class<?> type, Collection<Row> existing, LongSupplier version) {
        this.type = type;
        this.version = version;
        existing.forEach(row -> pending.put(row.position(), row));
    }

    /** The map's entry was replaced, or removed if the row is null. */
    synchronized void changed(byte[] key, @Nullable Row row) {
        byte[] position = positions.remove(key);
        if (position != null) {
            rows.remove(position);
        }
        pending.compute(key, (unusedKey, unusedRow) -> row);
    }

    synchronized void clear() {
        List.of(rows, positions, pending).forEach(Map::clear);
    }

    @Override
    public synchronized List<Row> scan(byte @Nullable [] from, boolean inclusive, boolean descending, int limit) {
        for (Row row : new ArrayList<>(pending.values())) {
            byte[] position = positionOf(row);
            rows.put(position, new HeapEntries.HeapRow(position, row.key(), row.value()));
            positions.put(row.position(), position);
            pending.remove(row.position());
        }
        return HeapEntries.first(rows, from, inclusive, descending);
    }

    private byte[] positionOf(Row row) {
        KeyOutput out = new KeyOutput();
        out.write(Keys.RECORD);
        for (Source source : sourcesOf(row)) {
            Object owner = source.inKey() ? row.key() : row.value();
            Field field = source.field();
            Object component = field == null ? owner : ReflectionUtils.getField(field, owner);
            if (source.boxed()) {
                out.write(Keys.RECORD);
            }
            out.write(Keys.encodeComponent(
                    component instanceof Optional<?> optional ? optional.orElse(null) : component));
        }
        out.write(row.position());
        return out.toByteArray();
    }

    private List<Source> sourcesOf(Row row) {
        try {
            return sources.computeIfAbsent(
                    List.of(SealedTypes.classOf(row.key()), SealedTypes.classOf(row.value())),
                    classes -> IndexComponents.match(
                            type, ResolvableType.forClass(classes.get(0)), ResolvableType.forClass(classes.get(1))));
        } catch (UnfitTypeException unfit) {
            throw new IllegalStateException(
                    "The StoredMap cannot be searched: " + unfit.getMessage() + ". " + unfit.fix(),
                    UnfitMapException.of(unfit));
        }
    }

    @Override
    public long version() {
        return version.getAsLong();
    }
}
