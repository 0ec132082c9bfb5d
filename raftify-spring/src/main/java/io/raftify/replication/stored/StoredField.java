package io.raftify.replication.stored;

import io.raftify.node.StateTables;
import io.raftify.replication.encoding.HashedOutput;
import io.raftify.replication.encoding.UnfitValueException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One replicated stored map, as snapshots and digests see it. Used while no command runs. */
public final class StoredField {

    private static final Logger log = LoggerFactory.getLogger(StoredField.class);

    private final String name;
    private final RowFormat format;
    private final TableEntries entries;

    StoredField(String name, RowFormat format, TableEntries entries) {
        this.name = name;
        this.format = format;
        this.entries = entries;
    }

    /** 128 bits, computed in constant time. */
    public byte[] digest() {
        return HashedOutput.hashOf(table().totals().toBytes());
    }

    /** Equal in two versions if equal entries have equal digests in both. */
    public long layout() {
        return format.fingerprint();
    }

    /** As {@link #layout()}, provided that the enum constants in the keys have the same positions. */
    public long looseLayout() {
        return format.looseFingerprint();
    }

    /** The number of entries. */
    public long size() {
        return table().totals().rows();
    }

    /** The serialized size of the entries that images do not contain. Callable from any thread. */
    public long bytesOnDisk() {
        return table().tables().isDurable() ? bytes() : 0;
    }

    long bytes() {
        return table().totals().bytes();
    }

    /** What a snapshot needs to find the entries; null if it has to {@linkplain #toHeap contain them}. */
    public @Nullable TableReference reference() {
        MapTable table = table();
        return table.tables().isDurable()
                ? new TableReference(
                        table.name(),
                        format.fingerprint(),
                        table.totals(),
                        format.keys().names())
                : null;
    }

    /** Copies all entries to an ordinary map. */
    public Map<Object, Object> toHeap() {
        MapTable table = table();
        Map<Object, Object> copy = new LinkedHashMap<>();
        new FullScan<Map.Entry<byte[], byte[]>>(table.tables(), table.name(), table.totals(), Map::entry)
                .forEachRemaining(row -> copy.put(format.keys().decode(row.getKey()), format.decode(row.getValue())));
        if (copy.size() != table.totals().rows()) {
            throw new UnfitValueException("keys with different components are equal; remove the key's equals method");
        }
        return copy;
    }

    /** Writes the content to a new table, and returns the action that switches the map to it. */
    public Runnable stage(Map<?, ?> content, StateTables tables) {
        MapTable staged = MapTable.empty(tables, name);
        staged.load(content.entrySet().iterator(), content.size(), format);
        return () -> use(staged);
    }

    /** Opens a snapshot's table, converting it if the types have changed, and returns the action that switches the map to it. */
    public Runnable stage(TableReference reference, StateTables tables) {
        MapTable unchanged = reference.openAs(format, tables);
        if (unchanged != null) {
            return () -> use(unchanged);
        }
        log.info("Converting the {} entries of the StoredMap '{}' to its changed type", reference.rows(), name);
        MapTable converted = MapTable.empty(tables, name);
        converted.load(format.entriesOf(reference, tables), reference.rows(), format);
        return () -> use(converted);
    }

    private void use(MapTable replacement) {
        MapTable before = table();
        entries.use(replacement);
        if (before.tables().equals(replacement.tables()) && !before.name().equals(replacement.name())) {
            before.drop();
        }
    }

    MapTable table() {
        return entries.table();
    }

    String name() {
        return name;
    }
}
