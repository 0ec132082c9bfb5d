package io.raftify.replication.stored;

import io.raftify.node.StateTables;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The result of checking or loading a map at startup, which saves the next start from the same snapshot that work.
 *
 * @param skipped see {@link io.raftify.replication.encoding.format.UnknownFields#skipped()}
 * @param changed see {@link io.raftify.replication.encoding.exact.ChangedComponents#names()}
 */
record LoadNote(String table, Totals totals, long rejected, Map<String, Boolean> skipped, Set<String> changed) {

    /** A changed component is written as a skipped field without data, which older releases ignore, with this after its name. */
    private static final String CHANGED = "=changed";

    LoadNote(MapTable result, Map<String, Boolean> skipped, Set<String> changed) {
        this(result.name(), result.totals(), result.rejected(), skipped, changed);
    }

    static @Nullable LoadNote recall(StateTables tables, String name) {
        byte[] note = tables.recall(name);
        if (note == null) {
            return null;
        }
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(note))) {
            LoadNote read =
                    new LoadNote(in.readUTF(), Totals.read(in), in.readLong(), new HashMap<>(), new HashSet<>());
            while (in.available() > 0) {
                String field = in.readUTF();
                boolean heldData = in.readBoolean();
                if (field.endsWith(CHANGED)) {
                    read.changed.add(field.replace(CHANGED, ""));
                } else {
                    read.skipped.put(field, heldData);
                }
            }
            return read;
        } catch (IOException ofAnotherRelease) {
            return null;
        }
    }

    void remember(StateTables tables, String name) {
        if (totals.rows() <= MapTable.FEW_ROWS) {
            return;
        }
        ByteArrayOutputStream note = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(note)) {
            out.writeUTF(table);
            out.write(totals.toBytes());
            out.writeLong(rejected);
            for (Map.Entry<String, Boolean> field : skipped.entrySet()) {
                out.writeUTF(field.getKey());
                out.writeBoolean(field.getValue());
            }
            for (String component : changed) {
                out.writeUTF(component + CHANGED);
                out.writeBoolean(false);
            }
        } catch (IOException nameTooLong) {
            throw new UncheckedIOException(nameTooLong);
        }
        tables.remember(name, note.toByteArray());
    }

    /**
     * The resulting table; null if it is gone.
     *
     * @param original the table in the snapshot, which needs no reuse; null if there is none
     */
    @Nullable MapTable open(StateTables tables, @Nullable String original) {
        if (!table.equals(original) && !tables.reuse(table)) {
            return null;
        }
        MapTable result = new MapTable(tables, table, totals);
        result.rejected(rejected);
        return result;
    }
}
