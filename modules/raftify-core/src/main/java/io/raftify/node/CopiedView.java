package io.raftify.node;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** A view of tables that cannot share their rows with it. */
@NullMarked
final class CopiedView implements StateTablesView {

    private static final int BATCH = 1_024;

    private final StateTables copy = StateTables.inMemory();
    private long bytes;

    CopiedView(StateTables tables, Set<String> names) {
        for (String name : names) {
            StateTable source = tables.table(name);
            StateTable target = copy.table(name);
            List<Map.Entry<byte[], byte[]>> rows = source.scan(null, true, false, BATCH);
            while (!rows.isEmpty()) {
                for (Map.Entry<byte[], byte[]> row : rows) {
                    target.put(row.getKey(), row.getValue());
                    bytes += (long) row.getKey().length + row.getValue().length;
                }
                rows = source.scan(rows.get(rows.size() - 1).getKey(), false, false, BATCH);
            }
        }
    }

    @Override
    public StateTable table(String name) {
        return copy.table(name);
    }

    @Override
    public long heapBytes() {
        return bytes;
    }

    @Override
    public void close() {}
}
