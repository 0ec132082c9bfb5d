package io.raftify.storage.table;

import java.nio.ByteBuffer;

/** A growing sequence of encoded rows. */
final class RowBuffer {

    private ByteBuffer bytes = ByteBuffer.allocate(8_192);

    void add(Row row) {
        reserve(Row.HEADER_BYTES + row.key().length + row.value().length)
                .putChar((char) row.key().length)
                .putInt(row.isDeleted() ? -1 : row.value().length)
                .put(row.key())
                .put(row.value());
    }

    void copy(byte[] encoded, int from, int to) {
        reserve(to - from).put(encoded, from, to - from);
    }

    private ByteBuffer reserve(int more) {
        if (bytes.remaining() < more) {
            bytes = ByteBuffer.allocate(Math.max(Math.addExact(size(), more), size() + size() / 2))
                    .put(bytes.flip());
        }
        return bytes;
    }

    ByteBuffer bytes() {
        return bytes;
    }

    int size() {
        return bytes.position();
    }

    void clear() {
        bytes.clear();
    }
}
