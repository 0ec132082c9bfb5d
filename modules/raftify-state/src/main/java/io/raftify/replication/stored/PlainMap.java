package io.raftify.replication.stored;

import io.raftify.replication.stored.keys.KeyInput;
import io.raftify.replication.stored.keys.KeyNames;
import io.raftify.replication.stored.keys.Keys;
import io.raftify.replication.stored.keys.ScalarKey;
import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A stored map as a snapshot describes it, for a reader that lacks the application's classes. */
public final class PlainMap {

    private static final Pattern TABLE =
            Pattern.compile(Pattern.quote(MapTable.PREFIX) + "[0-9a-f]{16}\\.(.+)", Pattern.DOTALL);

    private final TableReference reference;

    /** The number, size and digest of the rows that were added to it. */
    public static final class Digest {

        private Totals totals = Totals.EMPTY;

        public void add(byte[] key, byte[] value) {
            totals = totals.plus(key, value);
        }
    }

    private PlainMap(TableReference reference) {
        this.reference = reference;
    }

    /** Reads the content of a field's section; null if the field is no stored map, or has its entries in the image. */
    public static @Nullable PlainMap read(InputStream content) throws IOException {
        TableReference reference = TableReference.read(content);
        return reference == null ? null : new PlainMap(reference);
    }

    /** The {@code bean.field} for which a table was created; null if it does not hold the entries of a stored map. */
    public static @Nullable String fieldOf(String table, Collection<String> allTables) {
        Matcher name = TABLE.matcher(table);
        if (!name.matches()) {
            return null;
        }
        String field = name.group(1);
        // The name of an index is that of its map, a number sign and more. The name of a bean may have that sign too.
        boolean index = field.lastIndexOf('#') > field.lastIndexOf('.')
                || allTables.stream()
                        .map(TABLE::matcher)
                        .anyMatch(other -> other.matches() && field.startsWith(other.group(1) + "#"));
        return index ? null : field;
    }

    public String table() {
        return reference.tableName();
    }

    public long size() {
        return reference.totals().rows();
    }

    /** Whether the rows are exactly the entries that the map had at the snapshot. */
    public boolean matches(Digest rows) {
        return rows.totals.equals(reference.totals());
    }

    /** Decodes a key into maps and scalars, with the names of its components. */
    public @Nullable Object key(byte[] key) {
        KeyInput in = new KeyInput(key);
        return read(in.read(), in, reference.keyNames());
    }

    /** Decodes a key whose type is unknown. A record becomes the list of its components, with those of nested records in line. */
    public static @Nullable Object unnamedKey(byte[] key) {
        KeyInput in = new KeyInput(key);
        int first = in.read();
        if (first != Keys.RECORD) {
            return scalar(first, in);
        }
        List<@Nullable Object> components = new ArrayList<>();
        for (int tag = nextTag(in); tag >= 0; tag = nextTag(in)) {
            if (tag != Keys.RECORD) {
                components.add(scalar(tag, in));
            }
        }
        return components;
    }

    private static int nextTag(KeyInput in) {
        try {
            return in.read();
        } catch (BufferUnderflowException end) {
            return -1;
        }
    }

    private static @Nullable Object read(int tag, KeyInput in, KeyNames names) {
        if (tag != Keys.RECORD) {
            return scalar(tag, in);
        }
        Map<String, @Nullable Object> components = new LinkedHashMap<>();
        names.components().forEach((name, component) -> components.put(name, read(in.read(), in, component)));
        return components;
    }

    private static @Nullable Object scalar(int tag, KeyInput in) {
        if (tag == Keys.NULL) {
            return null;
        }
        if (tag == Keys.ENUM) {
            var unusedOrdinal = in.signed(Keys.ORDINAL_BYTES);
            return in.text();
        }
        Object value = ScalarKey.read(tag, in);
        return value instanceof Number || value instanceof Boolean ? value : value.toString();
    }
}
