package io.raftify.test;

import io.raftify.node.StateMachine;
import io.raftify.node.StateTable;
import io.raftify.node.StateTables;
import io.raftify.node.StoredSnapshot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;

/** Tables in the heap that a snapshot copies, for a state machine without a member. */
final class CopiedTables implements StateTables {

    private final StateTables rows = StateTables.inMemory();

    /** A snapshot of the state machine that these tables are attached to. It can be restored once. */
    StoredSnapshot snapshotOf(StateMachine stateMachine) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        stateMachine.snapshot().writeTo(bytes);
        CopiedTables copy = new CopiedTables();
        for (String name : names()) {
            copy.load(
                    name, table(name).scan(null, true, false, Integer.MAX_VALUE).iterator());
        }
        return new StoredSnapshot() {
            @Override
            public InputStream open() {
                return new ByteArrayInputStream(bytes.toByteArray());
            }

            @Override
            public StateTables tables() {
                return copy;
            }
        };
    }

    @Override
    public StateTable table(String name) {
        return rows.table(name);
    }

    @Override
    public Set<String> names() {
        return rows.names();
    }

    @Override
    public void drop(String name) {
        rows.drop(name);
    }

    @Override
    public long load(String name, Iterator<Map.Entry<byte[], byte[]>> entries) {
        return rows.load(name, entries);
    }

    @Override
    public boolean isDurable() {
        return true;
    }
}
