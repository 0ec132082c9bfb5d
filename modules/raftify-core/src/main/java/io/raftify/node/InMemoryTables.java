package io.raftify.node;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** See {@link StateTables#inMemory()}. */
final class InMemoryTables implements StateTables {

    private final Map<String, Table> tables = new ConcurrentHashMap<>();

    @Override
    public StateTable table(String name) {
        return tables.computeIfAbsent(name, unused -> new Table());
    }

    @Override
    public Set<String> names() {
        return Set.copyOf(tables.keySet());
    }

    @Override
    public void drop(String name) {
        tables.remove(name);
    }

    @Override
    public long load(String name, Iterator<Map.Entry<byte[], byte[]>> rows) {
        Table loaded = new Table();
        rows.forEachRemaining(row -> loaded.put(row.getKey(), row.getValue()));
        tables.computeIfAbsent(name, unused -> new Table()).rows.putAll(loaded.rows);
        return loaded.rows.size();
    }

    @Override
    public boolean isDurable() {
        return false;
    }

    private static final class Table implements StateTable {

        private final NavigableMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);

        @Override
        public byte @Nullable [] get(byte[] key) {
            return rows.get(key);
        }

        @Override
        public void put(byte[] key, byte[] value) {
            rows.put(key, value);
        }

        @Override
        public void remove(byte[] key) {
            rows.remove(key);
        }

        @Override
        public List<Map.Entry<byte[], byte[]>> scan(
                byte @Nullable [] from, boolean inclusive, boolean descending, int limit) {
            NavigableMap<byte[], byte[]> ordered = descending ? rows.descendingMap() : rows;
            List<Map.Entry<byte[], byte[]>> found = new ArrayList<>();
            // A stream would count the whole view first.
            for (Map.Entry<byte[], byte[]> row :
                    (from == null ? ordered : ordered.tailMap(from, inclusive)).entrySet()) {
                if (found.size() == limit) {
                    break;
                }
                found.add(Map.entry(row.getKey(), row.getValue()));
            }
            return found;
        }
    }
}
