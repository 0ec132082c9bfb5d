package io.raftify.storage.table;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The first frame of a snapshot's table file.
 *
 * @param state the checksum of the state file of the same snapshot
 * @param generation the block file to which the rows are a delta; {@link #COMPLETE} if they are all rows
 * @param sequence the oldest transaction of that file to which the delta applies
 * @param checkpoint the number of this delta; the file must hold nothing of a later one
 * @param nextTable above every table ID used so far
 * @param tables the IDs by name; rows with other IDs are garbage
 */
record Manifest(long state, long generation, long sequence, long checkpoint, long nextTable, Map<String, Long> tables) {

    static final long COMPLETE = 0;
    static final Manifest EMPTY = new Manifest(0, COMPLETE, 0, 0, 1, Map.of());

    private static final long MAGIC = 0x7261_6674_6966_7954L; // "raftifyT"

    boolean isComplete() {
        return generation == COMPLETE;
    }

    Manifest asComplete() {
        return new Manifest(state, COMPLETE, 0, 0, nextTable, tables);
    }

    /** All rows of the snapshot, given its delta and a version of the block file to which that applies. */
    Rows combine(Rows delta, Rows stored) {
        Set<Long> live = Set.copyOf(tables.values());
        return Rows.merge(List.of(delta, stored), false)
                .filter(row -> !row.isDeleted() && live.contains(Keys.table(row.key())));
    }

    byte[] encode() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        for (long field : new long[] {MAGIC, state, generation, sequence, checkpoint, nextTable}) {
            out.writeLong(field);
        }
        for (Map.Entry<String, Long> table : new TreeMap<>(tables).entrySet()) {
            out.writeUTF(table.getKey());
            out.writeLong(table.getValue());
        }
        return bytes.toByteArray();
    }

    static Manifest decode(byte[] bytes, Path file) throws DamagedTablesException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        try {
            boolean valid = in.readLong() == MAGIC;
            Map<String, Long> tables = new TreeMap<>();
            Manifest manifest =
                    new Manifest(in.readLong(), in.readLong(), in.readLong(), in.readLong(), in.readLong(), tables);
            Set<Long> ids = new HashSet<>();
            while (valid && in.available() > 0) {
                String name = in.readUTF();
                long id = in.readLong();
                valid = id > 0 && id < manifest.nextTable() && ids.add(id) && tables.put(name, id) == null;
            }
            if (!valid || manifest.nextTable() < 1) {
                throw new IOException("invalid field");
            }
            return manifest;
        } catch (IOException malformed) {
            throw new DamagedTablesException(file, "its manifest is malformed (" + malformed + ")");
        }
    }
}
