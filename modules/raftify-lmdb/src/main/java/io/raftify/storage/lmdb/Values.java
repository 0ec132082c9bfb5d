package io.raftify.storage.lmdb;

import com.alipay.sofa.jraft.entity.LogEntry;
import io.raftify.storage.DamagedException;
import io.raftify.storage.EntryLog;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Keys and values of the database. A key is a big-endian log index; index 0 holds the {@link Header}. LMDB has no
 * checksums, so each value ends with a CRC32C of its key and content.
 */
final class Values {
    private Values() {}

    static byte[] key(long index) {
        return ByteBuffer.allocate(Long.BYTES).putLong(index).array();
    }

    static byte[] withChecksum(long index, byte[] content) {
        return ByteBuffer.allocate(content.length + Integer.BYTES)
                .put(content)
                .putInt(checksum(index, content, content.length))
                .array();
    }

    /** Verifies the checksum and returns the value without it. */
    static byte[] content(long index, byte[] value) throws DamagedException {
        int length = value.length - Integer.BYTES;
        if (length < 0 || ByteBuffer.wrap(value).getInt(length) != checksum(index, value, length)) {
            throw new DamagedException(
                    (index == Header.INDEX ? "the header" : "entry " + index) + " does not match its checksum");
        }
        return Arrays.copyOf(value, length);
    }

    static byte[] encode(LogEntry entry) {
        return withChecksum(entry.getId().getIndex(), EntryLog.CODEC.encoder().encode(entry));
    }

    static LogEntry decode(long index, byte[] value) throws DamagedException {
        LogEntry entry = EntryLog.CODEC.decoder().decode(content(index, value));
        if (entry == null) {
            throw new DamagedException("entry " + index + " cannot be decoded");
        }
        return entry;
    }

    private static int checksum(long index, byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(key(index));
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }
}
