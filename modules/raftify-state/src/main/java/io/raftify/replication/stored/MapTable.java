package io.raftify.replication.stored;

import io.raftify.node.StateTable;
import io.raftify.node.StateTables;
import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.stored.index.IndexTable;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The table of one stored map, with its running {@link Totals} and the tables of its indexes, which are named after it. */
final class MapTable {

    static final String PREFIX = "map.";

    /** Up to here, a bulk load is not worth its disk sync. */
    static final int FEW_ROWS = 64;

    private final StateTables tables;
    private final String name;
    private final StateTable rows;
    private final Map<String, IndexTable> indexes = new ConcurrentHashMap<>();
    private volatile Totals totals;
    private volatile long rejected;

    MapTable(StateTables tables, String name, Totals totals) {
        this.tables = tables;
        this.name = name;
        this.rows = tables.table(name);
        this.totals = totals;
    }

    /** A new table. Its name travels with the snapshot, so members need not agree on it. */
    static MapTable empty(StateTables tables, String field) {
        String id = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
        return new MapTable(tables, PREFIX + id + "." + field, Totals.EMPTY);
    }

    /** Fills this empty table. */
    void load(Iterator<? extends Map.Entry<?, ?>> entries, long count, RowFormat format) {
        loadRows(
                new Iterator<>() {
                    @Override
                    public boolean hasNext() {
                        return entries.hasNext();
                    }

                    @Override
                    public Map.Entry<byte[], byte[]> next() {
                        return format.row(entries.next());
                    }
                },
                count);
    }

    /** Fills this empty table with serialized entries. */
    void loadRows(Iterator<Map.Entry<byte[], byte[]>> entries, long count) {
        long distinct;
        if (count <= FEW_ROWS) {
            entries.forEachRemaining(row -> {
                byte[] key = row.getKey();
                set(key, row.getValue(), totals.minus(key, rows.get(key)).plus(key, row.getValue()));
            });
            distinct = totals.rows();
        } else {
            distinct = tables.load(name, new Iterator<>() {
                @Override
                public boolean hasNext() {
                    return entries.hasNext();
                }

                @Override
                public Map.Entry<byte[], byte[]> next() {
                    Map.Entry<byte[], byte[]> row = entries.next();
                    Totals counted = totals.plus(row.getKey(), row.getValue());
                    totals = counted;
                    return row;
                }
            });
        }
        if (distinct != count) {
            throw new UnfitValueException(count + " different keys would become " + distinct
                    + "; if a component of the key was renamed, mark it @Formerly(\"oldName\")");
        }
    }

    /** Changes one row, or removes it if the value is null. */
    void set(byte[] key, byte @Nullable [] value, Totals resulting) {
        if (value == null) {
            rows.remove(key);
        } else {
            rows.put(key, value);
        }
        totals = resulting;
    }

    /** The table of an index. A version that lacks the index drops it when it restores a snapshot, so it is never stale. */
    IndexTable index(String kind) {
        IndexTable index = indexes.get(kind);
        return index != null
                ? index
                : indexes.computeIfAbsent(kind, unused -> new IndexTable(tables, name + "#" + kind));
    }

    /** The size of the keys in all indexes. Callable from any thread. */
    long indexBytes() {
        return indexes.values().stream().mapToLong(IndexTable::bytes).sum();
    }

    void drop() {
        names().forEach(tables::drop);
    }

    StateTables tables() {
        return tables;
    }

    String name() {
        return name;
    }

    /** The names of this table and of those that are derived from it. */
    Set<String> names() {
        return Stream.concat(Stream.of(name), indexes.values().stream().map(IndexTable::name))
                .collect(Collectors.toSet());
    }

    StateTable rows() {
        return rows;
    }

    /** The number of rows that a constructor is known to reject. */
    long rejected() {
        return rejected;
    }

    void rejected(long count) {
        rejected = count;
    }

    Totals totals() {
        return totals;
    }
}
