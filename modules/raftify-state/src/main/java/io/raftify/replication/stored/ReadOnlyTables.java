package io.raftify.replication.stored;

import io.raftify.node.StateTable;
import io.raftify.node.StateTables;
import io.raftify.node.StateTablesView;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;

/** Lets the classes that read the live tables read a view instead. */
record ReadOnlyTables(StateTablesView view, Set<String> names) implements StateTables {

    @Override
    public StateTable table(String name) {
        return view.table(name);
    }

    @Override
    public void drop(String name) {
        throw new UnsupportedOperationException("A view of the table '" + name + "' cannot be dropped.");
    }

    @Override
    public long load(String name, Iterator<Map.Entry<byte[], byte[]>> rows) {
        throw new UnsupportedOperationException("A view of the table '" + name + "' cannot be loaded.");
    }

    @Override
    public boolean isDurable() {
        return false;
    }
}
