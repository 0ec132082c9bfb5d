package io.raftify.replication.stored;

import io.raftify.replication.stored.index.IndexComponents;
import io.raftify.replication.stored.index.IndexFormat;
import io.raftify.replication.stored.index.IndexTable;
import io.raftify.replication.stored.index.IndexTable.Hit;
import io.raftify.replication.stored.keys.UnfitTypeException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds and updates the indexes that this version declares for one replicated map. Immutable. */
final class TableIndexes {

    private static final Logger log = LoggerFactory.getLogger(TableIndexes.class);

    /** A change of one entry's position in one index. */
    record Move(String kind, @Nullable Hit from, @Nullable Hit to) {}

    private final String field;
    private final Map<Class<?>, IndexFormat> byType = new LinkedHashMap<>();

    /** Records with the same components share a table. */
    private final Map<String, IndexFormat> byKind = new LinkedHashMap<>();

    /** @throws UnfitMapException if an index does not match the map's types */
    TableIndexes(String field, Set<Class<?>> types, RowFormat format) {
        this.field = field;
        UnfitMapException.checkEach(types, type -> byType.put(type, formatOf(type, format)));
        byType.values().forEach(index -> byKind.putIfAbsent(index.kind(), index));
    }

    private static IndexFormat formatOf(Class<?> index, RowFormat rows) {
        try {
            IndexComponents.check(index);
            return new IndexFormat(index, rows.keyType(), rows.keys().names(), rows.valueType(), rows.cbor());
        } catch (UnfitTypeException unfit) {
            throw UnfitMapException.of(unfit);
        }
    }

    Set<Class<?>> types() {
        return Collections.unmodifiableSet(byType.keySet());
    }

    /** @throws IllegalStateException if the index was not declared in time */
    String kindOf(Class<?> type) {
        IndexFormat index = byType.get(type);
        if (index == null) {
            throw new IllegalStateException("The index " + type.getSimpleName() + " cannot be added to the StoredMap '"
                    + field + "' after startup, because it is built before the member serves. Call index("
                    + type.getSimpleName() + ".class) in the initializer of a field, and use that field.");
        }
        return index.kind();
    }

    /** Opens the table's indexes, and builds those that it lacks. */
    void complete(MapTable table) {
        for (IndexFormat index : byKind.values()) {
            IndexTable target = table.index(index.kind());
            if (!target.open() && table.totals().rows() > 0) {
                build(index, table, target);
            }
        }
    }

    private void build(IndexFormat index, MapTable table, IndexTable target) {
        Iterator<Hit> hits =
                new FullScan<>(table.tables(), table.name(), table.totals(), (key, value) -> hit(index, key, value));
        long rows = table.totals().rows();
        if (rows <= MapTable.FEW_ROWS) {
            hits.forEachRemaining(hit -> target.move(null, hit));
            return;
        }
        log.info("Building the index {} for the {} entries of the StoredMap '{}'", index.name(), rows, field);
        target.load(hits);
        log.info("Built the index {} of the StoredMap '{}'", index.name(), field);
    }

    private static Hit hit(IndexFormat index, byte[] key, byte[] value) {
        return new Hit(index.position(key, value), key.length);
    }

    /** What a change of one row does to the indexes; nothing for an index whose key stays the same. */
    List<Move> movesOf(byte[] key, byte @Nullable [] before, byte @Nullable [] after) {
        if (byKind.isEmpty()) {
            return List.of();
        }
        List<Move> moves = new ArrayList<>(byKind.size());
        for (IndexFormat index : byKind.values()) {
            Hit from = before == null ? null : hit(index, key, before);
            Hit to = after == null ? null : hit(index, key, after);
            if (from == null || to == null || !Arrays.equals(from.position(), to.position())) {
                moves.add(new Move(index.kind(), from, to));
            }
        }
        return List.copyOf(moves);
    }

    static void apply(List<Move> moves, MapTable table) {
        moves.forEach(move -> table.index(move.kind).move(move.from, move.to));
    }

    static void undo(List<Move> moves, MapTable table) {
        moves.forEach(move -> table.index(move.kind).move(move.to, move.from));
    }
}
