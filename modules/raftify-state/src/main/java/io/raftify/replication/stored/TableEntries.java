package io.raftify.replication.stored;

import io.raftify.node.StateTable;
import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.stored.index.IndexTable;
import io.raftify.replication.stored.keys.KeyPrefix;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The entries of a replicated map, serialized in a table. */
final class TableEntries implements Entries {

    private static final int RECENT_ROWS = 4;

    private final String field;
    private final RowFormat format;
    private final CommandChanges changes;
    private final RejectedRows rejected;

    /** What the running command read last, since it usually writes the same keys next. */
    private final Deque<TableRow> recent = new ArrayDeque<>();

    private long recentCommand;
    private volatile MapTable table;
    private volatile TableIndexes indexes;
    private long version;

    TableEntries(String field, RowFormat format, CommandChanges changes, MapTable table) {
        this.field = field;
        this.format = format;
        this.changes = changes;
        this.rejected = new RejectedRows(field, format, changes);
        this.table = table;
        this.indexes = new TableIndexes(field, Set.of(), format);
    }

    /**
     * Declares the indexes, before the map is used.
     *
     * @throws UnfitMapException if one does not match the map's types
     */
    void useIndexes(Set<Class<?>> types) {
        indexes = new TableIndexes(field, types, format);
        indexes.complete(table);
    }

    /** Every read of the map or an index starts here. */
    MapTable table() {
        MapSnapshot snapshot = changes.snapshot();
        return snapshot == null ? table : snapshot.table(this);
    }

    /** Switches to another table, after building the indexes that it lacks. */
    void use(MapTable replacement) {
        indexes.complete(replacement);
        table = replacement;
        invalidateReads();
    }

    /** Writes equal rows too, because a third member may ask this one which keys have changed. */
    void apply(MapCopy.Patch patch) {
        patch.rows().forEach((key, after) -> {
            List<TableIndexes.Move> moves = indexes.movesOf(key, table.rows().get(key), after);
            table.set(key, after, patch.totals());
            TableIndexes.apply(moves, table);
        });
        table.rejected(patch.rejected());
        invalidateReads();
    }

    RejectedRows rejectedRows() {
        return rejected;
    }

    private void invalidateReads() {
        recent.clear();
        version++;
    }

    @Override
    public Class<?> keyClass() {
        return format.keys().raw();
    }

    @Override
    public byte[] encodePrefix(Object prefix, @Nullable Object key) {
        return KeyPrefix.forType(prefix, format.keyType());
    }

    @Override
    public @Nullable TableRow get(byte[] position) {
        long command = changes.command();
        if (command == 0) {
            changes.checkRead(field);
            return read(position);
        }
        if (command != recentCommand) {
            recent.clear();
            recentCommand = command;
        }
        for (TableRow row : recent) {
            if (Arrays.equals(row.position, position)) {
                return row;
            }
        }
        TableRow row = read(position);
        if (row != null) {
            if (recent.size() == RECENT_ROWS) {
                recent.removeLast();
            }
            recent.addFirst(row);
        }
        return row;
    }

    private @Nullable TableRow read(byte[] position) {
        try {
            byte[] bytes = position.length > StateTable.MAX_KEY_BYTES
                    ? null
                    : table().rows().get(position);
            return bytes == null ? null : new TableRow(position, bytes);
        } catch (RuntimeException failure) {
            throw changes.failed(field, failure);
        }
    }

    @Override
    public @Nullable Object put(byte[] position, Object key, Object value) {
        changes.countValue(field, value);
        byte[] bytes;
        try {
            bytes = format.encode(value, changes.keepsExactObjects());
            format.check(key, value, bytes, changes.keepsExactObjects());
        } catch (UnfitValueException unfit) {
            throw new IllegalArgumentException(
                    "The entry was not stored in '" + field + "': " + unfit.getMessage() + ".", unfit);
        }
        return write(position, bytes);
    }

    @Override
    public @Nullable Object remove(byte[] position) {
        return write(position, null);
    }

    @Override
    public void discard(byte[] position) {
        changes.checkWrite(field);
        TableRow row = get(position);
        if (row != null) {
            changes.countWrite(field, position, null);
            replace(position, row, null);
        }
    }

    private @Nullable Object write(byte[] position, byte @Nullable [] after) {
        changes.checkWrite(field);
        TableRow row = get(position);
        Object previous = row == null ? null : rejected.previous(row);
        // A rollback keeps the bytes of a rejected row too.
        changes.countWrite(field, position, previous == null && row != null ? row.bytes : previous);
        replace(position, row, after);
        return previous;
    }

    private void replace(byte[] position, @Nullable TableRow row, byte @Nullable [] after) {
        if (row != null) {
            rejected.replacing(table, position, row.bytes);
        }
        byte[] before = row == null ? null : row.bytes;
        if (!Arrays.equals(before, after)) {
            Totals totalsBefore = table.totals();
            // Hashed first: a stack overflow there is the command's exception, while one within the table stops the
            // member.
            Totals totalsAfter = totalsBefore.minus(position, before).plus(position, after);
            List<TableIndexes.Move> moves = indexes.movesOf(position, before, after);
            recent.remove(row);
            version++;
            try {
                table.set(position, after, totalsAfter);
                TableIndexes.apply(moves, table);
                changes.onRollback(() -> {
                    table.set(position, before, totalsBefore);
                    TableIndexes.undo(moves, table);
                    invalidateReads();
                });
            } catch (RuntimeException | VirtualMachineError halfway) {
                throw changes.failed(field, halfway);
            }
        }
    }

    @Override
    public void clear() {
        changes.checkWrite(field);
        MapTable before = table;
        if (before.totals().rows() == 0) {
            return;
        }
        try {
            use(MapTable.empty(before.tables(), field));
            changes.dropUnlessRolledBack(before);
            changes.onRollback(() -> {
                table.drop();
                use(before);
            });
        } catch (RuntimeException | VirtualMachineError halfway) {
            throw changes.failed(field, halfway);
        }
    }

    @Override
    public long size() {
        changes.checkRead(field);
        return table().totals().rows();
    }

    @Override
    public List<Row> scan(byte @Nullable [] from, boolean inclusive, boolean descending, int limit) {
        changes.checkRead(field);
        try {
            return table().rows().scan(from, inclusive, descending, limit).stream()
                    .<Row>map(row -> new TableRow(row.getKey(), row.getValue()))
                    .toList();
        } catch (RuntimeException failure) {
            throw changes.failed(field, failure);
        }
    }

    @Override
    public long version() {
        changes.checkRead(field);
        return changes.snapshot() == null ? version : 0;
    }

    @Override
    public void declareIndex(Class<?> type) {
        var unused = indexes.kindOf(type);
    }

    @Override
    public Set<Class<?>> indexTypes() {
        return indexes.types();
    }

    @Override
    public SortedRows index(Class<?> type) {
        String kind = indexes.kindOf(type);
        return new SortedRows() {
            @Override
            public List<Row> scan(byte @Nullable [] from, boolean inclusive, boolean descending, int limit) {
                changes.checkRead(field);
                try {
                    IndexTable index = table().index(kind);
                    // One more shows that a lookup has ended, which saves it a second scan.
                    return index.scan(from, inclusive, descending, limit + 1).stream()
                            .<Row>map(hit -> new IndexRow(index, hit))
                            .toList();
                } catch (RuntimeException failure) {
                    throw changes.failed(field, failure);
                }
            }

            @Override
            public long version() {
                return TableEntries.this.version();
            }
        };
    }

    /** Reads the map only when it is asked for the value. */
    private final class IndexRow implements Row {

        private final IndexTable index;
        private final IndexTable.Hit hit;

        IndexRow(IndexTable index, IndexTable.Hit hit) {
            this.index = index;
            this.hit = hit;
        }

        @Override
        public byte[] position() {
            return hit.position();
        }

        @Override
        public Object key() {
            return rejected.key(hit.mapKey());
        }

        @Override
        public Object value() {
            Row row = get(hit.mapKey());
            if (row == null) {
                throw changes.failed(field, index.damaged("it refers to an entry that the map lacks"));
            }
            return row.value();
        }
    }

    final class TableRow implements Row {

        private final byte[] position;
        private final byte[] bytes;
        private @Nullable Object value;

        TableRow(byte[] position, byte[] bytes) {
            this.position = position;
            this.bytes = bytes;
        }

        @Override
        public byte[] position() {
            return position;
        }

        @Override
        public Object key() {
            return rejected.key(position);
        }

        @Override
        public Object value() {
            if (value == null) {
                value = rejected.value(position, bytes);
            }
            return format.detach(value);
        }

        @Override
        public RejectedRows.@Nullable Description rejection() {
            return rejected.describe(position, bytes);
        }
    }
}
