package io.raftify.cli.legacy;

import com.alipay.sofa.jraft.entity.LogEntry;
import io.raftify.storage.DamagedException;
import io.raftify.storage.EntryLog;
import io.raftify.storage.LogBounds;
import io.raftify.storage.lmdb.NamedDatabases;
import io.raftify.storage.lmdb.NamedDatabases.Entry;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;

/** The databases {@code log} and {@code meta} of a directory of preview 1. Every value is verified as it is read. */
final class LegacyStore {

    private static final int FORMAT = 2;

    /** An entry is a format byte, a kind byte, a checksum, and the engine's encoding. */
    private static final int CHECKSUM_AT = 2;

    private final NamedDatabases file;
    private final Map<String, byte[]> records = new HashMap<>();
    private final List<Entry> entries = new ArrayList<>();
    private final long first;

    LegacyStore(NamedDatabases file) throws IOException, DamagedException {
        this.file = file;
        for (Entry record : file.entries("meta")) {
            records.put(record.key().toStringUtf8(), verified(record, 0, "a record"));
        }
        int format = record("format").readInt();
        if (format != FORMAT) {
            throw new DamagedException("it has store format " + format + " instead of " + FORMAT);
        }
        this.first = record("first-index").readLong();
        for (Entry entry : file.entries("log")) {
            if (entry.key().size() != Long.BYTES) {
                throw new DamagedException("the log has a key that is not an index");
            }
            long index = entry.key().asReadOnlyByteBuffer().getLong();
            verified(entry, CHECKSUM_AT, "entry " + index);
            // Compacted entries were deleted lazily.
            if (index >= first) {
                if (index != first + entries.size()) {
                    throw new DamagedException("entry " + (first + entries.size()) + " is missing");
                }
                entries.add(entry);
            }
        }
    }

    LogBounds bounds() {
        return new LogBounds(first, first + entries.size() - 1);
    }

    boolean hasRecord(String name) {
        return records.containsKey(name);
    }

    DataInputStream record(String name) throws DamagedException {
        byte[] record = records.get(name);
        if (record == null) {
            throw new DamagedException("the record '" + name + "' is missing");
        }
        return new DataInputStream(new ByteArrayInputStream(record));
    }

    LogEntry entry(long index) throws IOException, DamagedException {
        LogEntry entry = EntryLog.CODEC
                .decoder()
                .decode(verified(entries.get((int) (index - first)), CHECKSUM_AT, "entry " + index));
        if (entry == null || entry.getId().getIndex() != index) {
            throw new DamagedException("entry " + index + " cannot be decoded");
        }
        return entry;
    }

    /** Returns what follows the checksum, which covers the key and the rest of the value. */
    private byte[] verified(Entry entry, int checksumAt, String what) throws IOException, DamagedException {
        byte[] value = file.value(entry);
        if (value.length >= checksumAt + Integer.BYTES) {
            byte[] body = Arrays.copyOfRange(value, checksumAt + Integer.BYTES, value.length);
            CRC32C checksum = new CRC32C();
            checksum.update(entry.key().toByteArray());
            checksum.update(value, 0, checksumAt);
            checksum.update(body);
            if (ByteBuffer.wrap(value).getInt(checksumAt) == (int) checksum.getValue()) {
                return body;
            }
        }
        throw new DamagedException(what + " does not match its checksum");
    }
}
