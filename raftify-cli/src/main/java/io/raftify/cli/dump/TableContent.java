package io.raftify.cli.dump;

import io.raftify.replication.encoding.schema.SchemaType;
import io.raftify.replication.graph.PlainGraph;
import io.raftify.replication.stored.PlainMap;
import io.raftify.replication.timers.PlainTimers;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** What the rows of a table stand for. Decoding a row that is not what it should be throws. */
interface TableContent {

    /** A line that names the table's owner. */
    Line line(String type);

    @Nullable Object key(byte[] key);

    Line row(byte[] key, byte[] value) throws IOException;

    /** The map is null if the state file has lost its reference. */
    record Entries(Owner owner, SchemaType values, @Nullable PlainMap map) implements TableContent {

        @Override
        public Line line(String type) {
            return new Line(type, owner);
        }

        @Override
        public @Nullable Object key(byte[] key) {
            return map != null ? map.key(key) : PlainMap.unnamedKey(key);
        }

        @Override
        public Line row(byte[] key, byte[] value) {
            return line("entry").with("key", key(key)).with("value", PlainGraph.readTree(value, values));
        }
    }

    record Timers(String task) implements TableContent {

        @Override
        public Line line(String type) {
            return new Line(type, Owner.TIMERS).with("task", task);
        }

        @Override
        public @Nullable Object key(byte[] key) {
            return PlainTimers.keyOf(key);
        }

        @Override
        public Line row(byte[] key, byte[] value) throws IOException {
            return TimerLines.of(PlainTimers.decode(task, key, value));
        }
    }

    /** A table of a custom state machine. */
    record Bytes(String table) implements TableContent {

        @Override
        public Line line(String type) {
            return new Line(type).with("table", table);
        }

        @Override
        public Object key(byte[] key) {
            return key;
        }

        @Override
        public Line row(byte[] key, byte[] value) {
            return line("row").with("key", key).with("value", value);
        }
    }

    /** A table whose name is lost. It is read as a stored map where that is possible. */
    record Unnamed(long id) implements TableContent {

        @Override
        public Line line(String type) {
            return new Line(type).with("table", id);
        }

        @Override
        public @Nullable Object key(byte[] key) {
            return PlainMap.unnamedKey(key);
        }

        @Override
        public Line row(byte[] key, byte[] value) {
            return line("entry").with("key", key(key)).with("value", PlainGraph.readTree(value, SchemaType.UNKNOWN));
        }
    }
}
