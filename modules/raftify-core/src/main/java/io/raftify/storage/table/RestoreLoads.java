package io.raftify.storage.table;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftify.node.StateTable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The tables that a state machine loads while it restores a snapshot. No snapshot includes them yet, so the next start needs them again.
 *
 * <p>Their rows wait in temporary files until the restore succeeds or the table is used, so a rejected snapshot adds nothing to the
 * block file. Notes in that file then lead the next restore of the same snapshot to them. The notes are rows under the first ID that
 * the snapshot does not use, which makes them garbage to every later snapshot and to earlier releases.
 */
final class RestoreLoads {

    private static final Logger log = LoggerFactory.getLogger(RestoreLoads.class);

    /** Tells a note from a row that an earlier release loaded under the same ID. */
    private static final byte[] NOTE = "raftify.note".getBytes(UTF_8);

    private static final String OF_TABLE = "table ";
    private static final String OF_STATE_MACHINE = "state ";

    private record Waiting(String name, long id, ExternalSort rows) {}

    private final TableSet set;
    private final Map<Table, Waiting> waiting = new LinkedHashMap<>();
    private final NavigableMap<byte[], byte[]> newNotes = new TreeMap<>(Keys.ORDER);

    /** The IDs that are in use although the snapshot lacks them. */
    private final Set<Long> kept = new HashSet<>();

    private volatile boolean restoring;

    /** {@link Table#UNUSED} if the snapshot has no block file. */
    private long notesId;

    /** Earlier starts have used the IDs from {@link #notesId} to below this one. */
    private long abandonedEnd;

    RestoreLoads(TableSet set) {
        this.set = set;
    }

    /** The state machine is about to restore a snapshot. */
    synchronized void begin(Manifest manifest) {
        restoring = true;
        if (!manifest.equals(Manifest.EMPTY)) {
            notesId = manifest.nextTable();
            abandonedEnd = set.newTableId();
        }
    }

    boolean isRestoring() {
        return restoring;
    }

    /** Takes over the sorted rows of a table, and returns the number of distinct keys. */
    synchronized long defer(String name, Table table, long id, ExternalSort rows) throws IOException {
        for (Waiting earlier : waiting.values()) {
            earlier.rows().releaseHeap();
        }
        waiting.put(table, new Waiting(name, id, rows));
        table.reset(id, true);
        Rows sorted = rows.sorted();
        sorted.drain();
        return sorted.count();
    }

    /** Called before each use of a table. */
    void prepare(Table table) {
        if (restoring) {
            try {
                write(table);
            } catch (IOException failed) {
                throw set.fail(failed);
            }
        }
    }

    private synchronized void write(Table table) throws IOException {
        Waiting load = waiting.remove(table);
        if (load == null) {
            return;
        }
        try (ExternalSort sort = load.rows()) {
            if (table.id() != load.id()) {
                return; // It was dropped.
            }
            deleteAbandoned();
            Rows rows = sort.sorted().logged("Loading the table " + load.name());
            byte[] first = Objects.requireNonNull(rows.peek()).key();
            set.mergeAhead(rows);
            if (notesId != Table.UNUSED) {
                // At once, because the process may be killed while it loads the next table.
                set.mergeAhead(Rows.of(Map.of(noteKey(OF_TABLE + load.name()), first)));
                kept.add(notesId);
            }
        }
    }

    /** Frees the pages of earlier loads that this start has no use for, so that the file does not grow with each attempt. */
    private void deleteAbandoned() throws IOException {
        if (notesId < abandonedEnd) {
            byte[] notes = Keys.join(Keys.prefix(notesId), NOTE);
            Rows rows = BlockScan.of(set.generation()::covering, Keys.prefix(notesId), Keys.prefix(abandonedEnd), false)
                    .filter(row -> Keys.table(row.key()) == notesId
                            ? Arrays.mismatch(notes, row.key()) != notes.length
                            : !kept.contains(Keys.table(row.key())));
            set.mergeAhead(new Rows(() -> {
                Row row = rows.next();
                return row == null ? null : new Row(row.key(), Row.DELETED);
            }));
            abandonedEnd = notesId;
        }
    }

    /** See {@link io.raftify.node.StateTables#reuse}. */
    synchronized boolean reuse(String name) {
        byte[] first = note(OF_TABLE + name);
        // Garbage is deleted in key order, so a table that has its first row has all.
        if (first == null || set.names().contains(name) || stored(first) == null) {
            return false;
        }
        kept.add(Keys.table(first));
        set.table(name).reset(Keys.table(first), true);
        return true;
    }

    /** See {@link io.raftify.node.StateTables#remember}. */
    synchronized void remember(String name, byte[] note) {
        if (restoring && notesId != Table.UNUSED) {
            newNotes.put(noteKey(OF_STATE_MACHINE + name), note.clone());
        }
    }

    /** See {@link io.raftify.node.StateTables#recall}. */
    synchronized byte @Nullable [] recall(String name) {
        return note(OF_STATE_MACHINE + name);
    }

    private byte @Nullable [] note(String name) {
        byte[] note = restoring && notesId != Table.UNUSED ? stored(noteKey(name)) : null;
        if (note != null) {
            kept.add(notesId);
        }
        return note;
    }

    private byte @Nullable [] stored(byte[] key) {
        try {
            return set.generation().covering(key).get(key);
        } catch (IOException failed) {
            throw set.fail(failed);
        }
    }

    /** Hashed, because a name may be longer than {@link StateTable#MAX_KEY_BYTES}. */
    private byte[] noteKey(String name) {
        UUID hash = UUID.nameUUIDFromBytes(name.getBytes(UTF_8));
        return Keys.join(
                Keys.prefix(notesId),
                ByteBuffer.allocate(NOTE.length + 2 * Long.BYTES)
                        .put(NOTE)
                        .putLong(hash.getMostSignificantBits())
                        .putLong(hash.getLeastSignificantBits())
                        .array());
    }

    /** The state machine has accepted the snapshot. Returns the IDs that are no garbage although the snapshot lacks them. */
    synchronized Set<Long> complete() throws IOException {
        if (!newNotes.isEmpty() && hasRoom()) {
            set.mergeAhead(Rows.of(newNotes));
            kept.add(notesId);
        }
        for (Table table : List.copyOf(waiting.keySet())) {
            write(table);
        }
        restoring = false;
        return Set.copyOf(kept);
    }

    /** A note only saves time, and must not keep a member with a full disk from starting. */
    private boolean hasRoom() {
        try {
            set.directory().room().check();
            return true;
        } catch (IOException full) {
            return false;
        }
    }

    /** The restore has failed. Deletes the temporary files. */
    synchronized void abandon() {
        for (Waiting load : waiting.values()) {
            try {
                load.rows().close();
            } catch (IOException failed) {
                log.warn("Could not delete a temporary file: {}. The next start deletes it.", failed.toString());
            }
        }
        waiting.clear();
    }
}
