package io.raftify.replication.stored;

import io.raftify.internal.FormatFeature;
import io.raftify.replication.encoding.exact.ValueChecks;
import java.util.HexFormat;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.NestedExceptionUtils;

/** Deserializes the rows of one map, and deals with those that a record's constructor has come to reject. */
public final class RejectedRows {

    private static final Logger log = LoggerFactory.getLogger(RejectedRows.class);

    /** See {@code RejectedEntry}. */
    public record Description(String id, @Nullable Object key, String keyJson, String valueJson) {}

    private final String field;
    private final RowFormat format;
    private final CommandChanges changes;
    private volatile boolean removable;

    /** Whether the running command has met such a row. */
    private boolean met;

    private boolean warnedOfNull;

    RejectedRows(String field, RowFormat format, CommandChanges changes) {
        this.field = field;
        this.format = format;
        this.changes = changes;
    }

    /** The rejected entries of a map, in key order. */
    public static Stream<Description> in(RangeMap<?, ?> map) {
        return StreamSupport.stream(map.cursor(row -> row).spliterator(0, null), false)
                .flatMap(row -> Stream.ofNullable(row.rejection()));
    }

    /** Removes the entry with this {@link Description#id}, if it is a rejected one. */
    public static boolean remove(RangeMap<?, ?> map, String id) {
        byte[] position;
        try {
            position = HexFormat.of().parseHex(id);
        } catch (IllegalArgumentException malformed) {
            throw new IllegalArgumentException(
                    "No entry was removed, because the id is malformed. Pass the id of a RejectedEntry.", malformed);
        }
        Entries.Row row = position.length == 0 ? null : map.entries().get(position);
        if (row == null || row.rejection() == null) {
            return false;
        }
        map.entries().remove(position);
        return true;
    }

    /** Called before each command, and when a snapshot is restored. */
    public void useFormatLevel(int level) {
        removable = FormatFeature.REJECTED_ROWS.isOn(level);
        met = false;
    }

    /** Whether the last command has met a rejected row, so that a version that reads the row may give another outcome. */
    public boolean wasMet() {
        return met;
    }

    Object key(byte[] position) {
        try {
            return format.keys().decode(position);
        } catch (IllegalStateException rejected) {
            throw unreadable(keyJson(position), rejected);
        }
    }

    Object value(byte[] position, byte[] bytes) {
        try {
            return format.decode(bytes);
        } catch (IllegalStateException rejected) {
            Object key = orNull(() -> format.keys().decode(position));
            throw unreadable(key != null ? key.toString() : keyJson(position), rejected);
        }
    }

    /** The value that a write replaces; null if it is rejected, and the format level lets the write proceed. */
    @Nullable Object previous(Entries.Row row) {
        Object previous = removable ? orNull(row::value) : row.value();
        if (previous == null && !warnedOfNull) {
            warnedOfNull = true;
            log.warn(
                    "A command has overwritten or removed an entry of the StoredMap '{}' that its constructor rejects. Such a call returns null as the previous value.",
                    field);
        }
        return previous;
    }

    /** Keeps the table's count of rejected rows when a row is about to be overwritten or removed. */
    void replacing(MapTable table, byte[] position, byte[] bytes) {
        long before = table.rejected();
        if (before > 0
                && (orNull(() -> format.decode(bytes)) == null
                        || orNull(() -> format.keys().decode(position)) == null)) {
            table.rejected(before - 1);
            changes.onRollback(() -> table.rejected(before));
        }
    }

    /** Null if the row can be read. */
    @Nullable Description describe(byte[] position, byte[] bytes) {
        Object key = orNull(() -> format.keys().decode(position));
        if (key != null && orNull(() -> format.decode(bytes)) != null) {
            return null;
        }
        meet();
        return new Description(HexFormat.of().formatHex(position), key, keyJson(position), json(bytes));
    }

    private static @Nullable Object orNull(Supplier<Object> deserializer) {
        try {
            return deserializer.get();
        } catch (IllegalStateException rejected) {
            if (isOfThisMember(rejected)) {
                throw rejected;
            }
            return null;
        }
    }

    static boolean isOfThisMember(Throwable failure) {
        return ValueChecks.isOfThisMember(NestedExceptionUtils.getMostSpecificCause(failure));
    }

    private void meet() {
        if (changes.command() != 0) {
            met = true;
        }
    }

    private IllegalStateException unreadable(String key, IllegalStateException rejected) {
        if (isOfThisMember(rejected)) {
            return rejected;
        }
        meet();
        return new IllegalStateException(
                "The entry with the key " + key + " in the StoredMap '" + field + "' cannot be read. "
                        + rejected.getMessage()
                        + " The entry is still stored: let the constructor accept it again, or overwrite or remove it in a command."
                        + " StoredMap.rejectedEntries() lists such entries.",
                rejected.getCause());
    }

    private String keyJson(byte[] position) {
        return json(format.keys().names().toCbor(position, format.cbor()));
    }

    private String json(byte[] cbor) {
        return format.cbor().treeReader().readTree(cbor).toString();
    }
}
