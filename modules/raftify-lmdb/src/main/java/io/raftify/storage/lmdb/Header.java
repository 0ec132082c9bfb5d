package io.raftify.storage.lmdb;

import io.raftify.storage.DamagedException;
import io.raftify.storage.LogBounds;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Everything the store holds besides entries. Encoded as the first index (8 bytes), followed by the name and the content
 * of each record, each prefixed with its length (4 bytes).
 *
 * @param firstIndex the start of the log; entries below it are truncated and wait to be deleted
 */
record Header(long firstIndex, Map<String, byte[]> records) {

    static final long INDEX = 0;
    private static final String IDENTITY = "identity";

    static Header ofNewLog(byte[] identity) {
        return new Header(1, Map.of(IDENTITY, identity));
    }

    byte[] identity() {
        return Objects.requireNonNull(records.get(IDENTITY), "checked when decoded");
    }

    Header withFirstIndex(long index) {
        return new Header(index, records);
    }

    Header withRecord(String name, byte[] content) {
        Map<String, byte[]> changed = new TreeMap<>(records);
        changed.put(name, content.clone());
        return new Header(firstIndex, changed);
    }

    /** The bounds of the log, given the highest key in the database. */
    LogBounds bounds(long lastKey) throws DamagedException {
        if (lastKey == INDEX) {
            return LogBounds.emptyAt(firstIndex);
        }
        if (lastKey < firstIndex) {
            throw new DamagedException("entry " + firstIndex + " is missing");
        }
        return new LogBounds(firstIndex, lastKey);
    }

    byte[] encode() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(Values.key(firstIndex));
        records.forEach((name, content) -> {
            writeField(out, name.getBytes(StandardCharsets.UTF_8));
            writeField(out, content);
        });
        return Values.withChecksum(INDEX, out.toByteArray());
    }

    private static void writeField(ByteArrayOutputStream out, byte[] field) {
        out.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(field.length).array());
        out.writeBytes(field);
    }

    static Header decode(byte @Nullable [] value) throws DamagedException {
        if (value == null) {
            throw new DamagedException("the header is missing");
        }
        ByteBuffer in = ByteBuffer.wrap(Values.content(INDEX, value));
        long firstIndex = in.remaining() < Long.BYTES ? 0 : in.getLong();
        Map<String, byte[]> records = new TreeMap<>();
        while (in.hasRemaining()) {
            records.put(new String(readField(in), StandardCharsets.UTF_8), readField(in));
        }
        if (firstIndex < 1 || !records.containsKey(IDENTITY)) {
            throw new DamagedException("the header is incomplete");
        }
        return new Header(firstIndex, records);
    }

    private static byte[] readField(ByteBuffer in) throws DamagedException {
        int length = in.remaining() < Integer.BYTES ? -1 : in.getInt();
        if (length < 0 || length > in.remaining()) {
            throw new DamagedException("the header has a malformed record");
        }
        byte[] field = new byte[length];
        in.get(field);
        return field;
    }
}
