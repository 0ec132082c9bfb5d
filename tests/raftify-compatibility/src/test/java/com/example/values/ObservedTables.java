package com.example.values;

import io.raftify.node.StateTable;
import io.raftify.node.StateTables;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Tables in the heap that count as durable, so that stored maps use them as they use a member's. */
final class ObservedTables implements StateTables {

    private final StateTables tables = StateTables.inMemory();

    ObservedTables copy() {
        ObservedTables copy = new ObservedTables();
        names().forEach(name -> copy.load(name, rowsOf(name).iterator()));
        return copy;
    }

    /** The keys and values of all rows, in a fixed order. */
    List<byte[]> content() {
        List<byte[]> content = new ArrayList<>();
        for (String name : new TreeSet<>(names())) {
            for (Map.Entry<byte[], byte[]> row : rowsOf(name)) {
                content.add(row.getKey());
                content.add(row.getValue());
            }
        }
        return content;
    }

    private List<Map.Entry<byte[], byte[]>> rowsOf(String name) {
        return table(name).scan(null, true, false, Integer.MAX_VALUE);
    }

    @Override
    public StateTable table(String name) {
        return tables.table(name);
    }

    @Override
    public Set<String> names() {
        return tables.names();
    }

    @Override
    public void drop(String name) {
        tables.drop(name);
    }

    @Override
    public long load(String name, Iterator<Map.Entry<byte[], byte[]>> rows) {
        return tables.load(name, rows);
    }

    @Override
    public boolean isDurable() {
        return true;
    }
}
