package io.raftify.storage.file;

import io.raftify.storage.LogBounds;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * What one write adds to a file of the log. It says which entries are still there, and brings new ones and records:
 *
 * <pre>
 * 8 bytes  number: one more than that of the frame before, also from file to file
 * 4 bytes  length of the items in bytes
 * 8 bytes  index of the log's first entry
 * 8 bytes  index of the last entry that is kept of those before; the entries in this frame follow it
 * 4 bytes  CRC32C of the above
 *
 * and for each item:
 * 4 bytes  length of its content
 * 1 byte   kind: {@value #ENTRY}, {@value #CONFIGURATION} for an entry that carries the cluster's configuration, or {@value #RECORD}
 * 4 bytes  CRC32C of the above and of the content
 * n bytes  content: an entry as the engine's codec writes it; or a record's name, a zero, and what was kept
 * </pre>
 */
final class Frame {

    static final int HEADER = 32;

    static final byte ENTRY = 1;
    static final byte CONFIGURATION = 2;
    static final byte RECORD = 3;

    private static final int LENGTH_AT = 8;
    private static final int FIRST_AT = 12;
    private static final int LAST_AT = 20;
    private static final int CHECKSUM_AT = 28;

    private static final int ITEM_HEADER = 9;
    private static final int KIND_AT = 4;
    private static final int ITEM_CHECKSUM_AT = 5;

    /** A larger buffer is given back after the write that needed it. Under load, the engine gathers more than 1 MiB for each. */
    private static final int KEPT_BUFFER = 4 << 20;

    private ByteBuffer bytes = ByteBuffer.allocate(1 << 14);

    void begin() {
        bytes = bytes.capacity() > KEPT_BUFFER ? ByteBuffer.allocate(KEPT_BUFFER) : bytes.clear();
        bytes.position(HEADER);
    }

    void add(byte kind, byte[] content) {
        int length = content.length;
        int at = bytes.position();
        int end = Math.addExact(at, ITEM_HEADER + length);
        if (end > bytes.capacity()) {
            bytes = ByteBuffer.allocate((int) Math.max(end, Math.min(2L * bytes.capacity(), Integer.MAX_VALUE / 2)))
                    .put(bytes.flip());
        }
        bytes.putInt(length).put(kind).position(at + ITEM_HEADER).put(content);
        bytes.putInt(at + ITEM_CHECKSUM_AT, checksum(bytes, at, length));
    }

    void addRecord(String name, byte[] content) {
        byte[] named = (name + '\0').getBytes(StandardCharsets.UTF_8);
        add(
                RECORD,
                ByteBuffer.allocate(named.length + content.length)
                        .put(named)
                        .put(content)
                        .array());
    }

    /** The whole frame, from the buffer's beginning to its limit. */
    ByteBuffer end(long number, LogBounds kept) {
        bytes.putLong(0, number)
                .putInt(LENGTH_AT, bytes.position() - HEADER)
                .putLong(FIRST_AT, kept.first())
                .putLong(LAST_AT, kept.last())
                .putInt(CHECKSUM_AT, checksum(bytes.array(), 0, CHECKSUM_AT));
        return bytes.flip();
    }

    /** The number of the frame that begins there; 0 if none does that is as it was written. */
    static long number(ByteBuffer in, int at) {
        return in.limit() - at >= HEADER
                        && in.getInt(at + CHECKSUM_AT) == checksum(in.array(), at, CHECKSUM_AT)
                        && areSound(in, at + HEADER, at + HEADER + (long) in.getInt(at + LENGTH_AT))
                ? in.getLong(at)
                : 0;
    }

    /** The number in the header that begins there, whatever follows it; 0 if there is no intact header. */
    static long headerNumber(ByteBuffer in, int at) {
        return in.limit() - at >= HEADER && in.getInt(at + CHECKSUM_AT) == checksum(in.array(), at, CHECKSUM_AT)
                ? in.getLong(at)
                : 0;
    }

    private static boolean areSound(ByteBuffer in, int from, long end) {
        int item = from;
        while (item < end && end <= in.limit()) {
            int length = end - item < ITEM_HEADER ? -1 : in.getInt(item);
            if (length < 0 || length > end - item - ITEM_HEADER || !isSound(in, item)) {
                return false;
            }
            item += ITEM_HEADER + length;
        }
        return item == end;
    }

    /** Where the next one begins. */
    static int end(ByteBuffer in, int at) {
        return at + HEADER + in.getInt(at + LENGTH_AT);
    }

    static LogBounds kept(ByteBuffer in, int at) {
        return new LogBounds(in.getLong(at + FIRST_AT), in.getLong(at + LAST_AT));
    }

    /** The length of an item with its header. */
    static int itemLength(ByteBuffer in, int at) {
        return ITEM_HEADER + in.getInt(at);
    }

    static byte kind(ByteBuffer in, int at) {
        return in.get(at + KIND_AT);
    }

    static byte[] content(ByteBuffer in, int at) {
        return Arrays.copyOfRange(in.array(), at + ITEM_HEADER, at + itemLength(in, at));
    }

    /** Whether the item that begins there, and ends within the buffer, is as it was written. */
    static boolean isSound(ByteBuffer in, int at) {
        return in.getInt(at + ITEM_CHECKSUM_AT) == checksum(in, at, in.getInt(at));
    }

    private static int checksum(ByteBuffer in, int item, int length) {
        CRC32C crc = new CRC32C();
        crc.update(in.array(), item, ITEM_CHECKSUM_AT);
        crc.update(in.array(), item + ITEM_HEADER, length);
        return (int) crc.getValue();
    }

    static int checksum(byte[] bytes, int from, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, from, length);
        return (int) crc.getValue();
    }
}
