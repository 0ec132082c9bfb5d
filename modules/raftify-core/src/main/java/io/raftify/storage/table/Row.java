package io.raftify.storage.table;

import java.nio.ByteBuffer;

/** A row or a deletion. Encoded as the lengths of the key (2 bytes) and the value (4 bytes, -1 for a deletion), then both. */
@SuppressWarnings("ArrayRecordComponent")
record Row(byte[] key, byte[] value) {

    /** The value of a deletion, compared by identity. */
    static final byte[] DELETED = new byte[0];

    static final int HEADER_BYTES = Character.BYTES + Integer.BYTES;

    /** The row's share of a tree node, and two array headers. A row in a hash needs less. */
    static final int HEAP_OVERHEAD = 80;

    @SuppressWarnings("ReferenceEquality")
    boolean isDeleted() {
        return value == DELETED;
    }

    static long heapBytes(byte[] key, byte[] value) {
        return HEAP_OVERHEAD + (long) key.length + value.length;
    }

    static int keyLength(ByteBuffer rows, int at) {
        return rows.getChar(at);
    }

    static int valueLength(ByteBuffer rows, int at) {
        return rows.getInt(at + Character.BYTES);
    }

    /** The offset of the next row. */
    static int after(ByteBuffer rows, int at) {
        return at + HEADER_BYTES + keyLength(rows, at) + Math.max(0, valueLength(rows, at));
    }

    static byte[] keyAt(ByteBuffer rows, int at) {
        return copy(rows, at + HEADER_BYTES, keyLength(rows, at));
    }

    private static byte[] copy(ByteBuffer rows, int from, int length) {
        byte[] bytes = new byte[length];
        rows.get(from, bytes);
        return bytes;
    }

    static byte[] valueAt(ByteBuffer rows, int at) {
        return valueLength(rows, at) < 0
                ? DELETED
                : copy(rows, at + HEADER_BYTES + keyLength(rows, at), valueLength(rows, at));
    }

    static Row decode(ByteBuffer rows, int at) {
        return new Row(keyAt(rows, at), valueAt(rows, at));
    }
}
