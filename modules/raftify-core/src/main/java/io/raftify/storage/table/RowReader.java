package io.raftify.storage.table;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Reads what a {@link RowEncoder} produced. No row is returned before its frame is verified. */
final class RowReader implements Closeable {

    private final Path file;
    private final InputStream in;
    private final CRC32C checksum = new CRC32C();
    private final Manifest manifest;
    private final Set<Long> tables;
    private final Rows rows;
    private ByteBuffer frame = ByteBuffer.allocate(0);
    private byte[] previous = Keys.MIN;

    RowReader(Path file) throws IOException {
        this.file = file;
        this.in = new BufferedInputStream(Files.newInputStream(file), 32 << 10);
        try {
            this.manifest = Manifest.decode(readFrame(new byte[0]).array(), file);
        } catch (IOException rejected) {
            in.close();
            throw rejected;
        }
        this.tables = Set.copyOf(manifest.tables().values());
        this.rows = new Rows(this::next);
    }

    Manifest manifest() {
        return manifest;
    }

    Rows rows() {
        return rows;
    }

    /** Reads into the buffer if the frame fits, and otherwise into a new array of the frame's length. */
    private ByteBuffer readFrame(byte[] buffer) throws IOException {
        ByteBuffer header = ByteBuffer.wrap(readFully(RowEncoder.FRAME_HEADER_BYTES));
        int length = header.getInt();
        require(length >= 0 && header.getInt() == ~length, "a frame has an invalid length");
        byte[] content = buffer;
        if (length <= buffer.length) {
            require(in.readNBytes(buffer, 0, length) == length, "it is truncated");
        } else {
            content = readFully(length);
        }
        checksum.update(content, 0, length);
        require(header.getInt() == (int) checksum.getValue(), "a frame does not match its checksum");
        return ByteBuffer.wrap(content, 0, length);
    }

    private byte[] readFully(int length) throws IOException {
        byte[] bytes = in.readNBytes(length);
        require(bytes.length == length, "it is truncated");
        return bytes;
    }

    private @Nullable Row next() throws IOException {
        if (!frame.hasRemaining()) {
            frame = readFrame(frame.array());
            if (!frame.hasRemaining()) {
                require(in.read() < 0, "it has bytes after its end");
                return null;
            }
        }
        int at = frame.position();
        require(frame.remaining() >= Row.HEADER_BYTES, "a row is incomplete");
        int keyLength = Row.keyLength(frame, at);
        int valueLength = Row.valueLength(frame, at);
        require(
                keyLength <= Keys.MAX_BYTES
                        && valueLength >= (manifest.isComplete() ? 0 : -1)
                        && Math.max(0, valueLength) <= frame.remaining() - Row.HEADER_BYTES - keyLength,
                "a row has an invalid length");
        Row row = Row.decode(frame, at);
        require(Keys.isBelow(previous, row.key()), "its rows are out of order");
        require(tables.contains(Keys.table(row.key())), "a row belongs to no table");
        previous = row.key();
        frame.position(Row.after(frame, at));
        return row;
    }

    private void require(boolean valid, String finding) throws DamagedTablesException {
        if (!valid) {
            throw new DamagedTablesException(file, finding);
        }
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
