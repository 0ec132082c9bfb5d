package io.raftify.storage.table;

import io.raftify.storage.OwnerOnly;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Produces a table file on demand: a frame with the {@link Manifest}, frames of ascending rows, and an empty frame. A frame is its
 * length, the complement of its length, and a CRC32C of all content so far (4 bytes each), followed by its content.
 */
class RowEncoder extends InputStream {

    static final int FRAME_HEADER_BYTES = 3 * Integer.BYTES;

    private static final int FRAME_BYTES = 32 << 10;
    private static final int CHUNK_BYTES = 256 << 10;

    private final Rows rows;
    private final RowBuffer buffer = new RowBuffer();
    private final CRC32C checksum = new CRC32C();
    private ByteBuffer frame;
    private boolean ended;
    private @Nullable IOException failure;

    RowEncoder(Manifest manifest, Rows rows) throws IOException {
        this.rows = rows;
        byte[] first = manifest.encode();
        this.frame = frame(first, first.length);
    }

    /** Writes the file without syncing it. */
    static void write(Path file, Manifest manifest, Rows rows, RoomCheck room) throws IOException {
        Files.deleteIfExists(file);
        try (InputStream in = new RowEncoder(manifest, rows);
                OutputStream out = Files.newOutputStream(Files.createFile(file, OwnerOnly.file(file)))) {
            byte[] chunk = new byte[CHUNK_BYTES];
            for (int length; (length = in.readNBytes(chunk, 0, chunk.length)) > 0; ) {
                room.check();
                out.write(chunk, 0, length);
            }
        }
    }

    private ByteBuffer frame(byte[] content, int length) {
        checksum.update(content, 0, length);
        return ByteBuffer.allocate(FRAME_HEADER_BYTES + length)
                .putInt(length)
                .putInt(~length)
                .putInt((int) checksum.getValue())
                .put(content, 0, length)
                .flip();
    }

    private boolean hasMore() throws IOException {
        if (failure != null) {
            throw failure; // Continuing would omit rows from a stream whose checksums are valid.
        }
        if (!frame.hasRemaining() && !ended) {
            buffer.clear();
            try {
                for (Row row; buffer.size() < FRAME_BYTES && (row = rows.next()) != null; ) {
                    buffer.add(row);
                }
            } catch (IOException failed) {
                failure = failed;
                throw failed;
            }
            ended = buffer.size() == 0;
            frame = frame(buffer.bytes().array(), buffer.size());
        }
        return frame.hasRemaining();
    }

    @Override
    public int read() throws IOException {
        return hasMore() ? Byte.toUnsignedInt(frame.get()) : -1;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        if (length > 0 && !hasMore()) {
            return -1;
        }
        int count = Math.min(length, frame.remaining());
        frame.get(bytes, offset, count);
        return count;
    }
}
