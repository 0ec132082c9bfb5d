package io.raftify.storage.table;

import io.raftify.internal.DataLayout;
import io.raftify.storage.CrcMath;
import io.raftify.storage.FileBytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One pass over what a {@link RowEncoder} wrote. Unlike a {@link RowReader}, it continues after a damaged frame. */
final class FrameSalvage implements SalvagedRows {

    private static final int HEADER_BYTES = RowEncoder.FRAME_HEADER_BYTES;
    private static final int CHECKSUM_AT = 2 * Integer.BYTES;

    private static final int CHUNK_BYTES = 1 << 20;

    private static final String DAMAGED = "the snapshot's table file is damaged";

    private final FileBytes file;
    private final @Nullable Manifest manifest;
    private final List<KeyGap> gaps = new ArrayList<>();
    private ByteBuffer frame = ByteBuffer.allocate(0);
    private long position;
    private int checksum;
    private boolean corrected;
    private boolean damaged;
    private byte[] previous = Keys.MIN;
    private byte @Nullable [] gapStart;

    FrameSalvage(FileBytes file) throws IOException {
        this.file = file;
        this.manifest = readManifest();
    }

    /** A corrected manifest is trusted: it is short, and has to pass its own checks. */
    private @Nullable Manifest readManifest() throws IOException {
        byte[] first = readFrame();
        try {
            return first == null ? null : Manifest.decode(first, Path.of(DataLayout.SNAPSHOT_TABLES));
        } catch (DamagedTablesException malformed) {
            damaged = true;
            return null;
        }
    }

    @Nullable Manifest manifest() {
        return manifest;
    }

    /** Whether any damage was found so far, with or without a gap. */
    boolean isDamaged() {
        return damaged;
    }

    @Override
    public boolean isCertain() {
        return !corrected;
    }

    @Override
    public List<KeyGap> gaps() {
        return gaps;
    }

    @Override
    public @Nullable Row next() throws IOException {
        while (!frame.hasRemaining()) {
            byte[] content = readFrame();
            if (content != null && content.length == 0) {
                closeGap(Keys.MAX);
                return null;
            }
            boolean usable = content != null
                    && SalvagedRows.areWellFormed(ByteBuffer.wrap(content), 0, content.length, previous);
            if (gapStart == null && (!usable || corrected)) {
                damaged = true;
                gapStart = previous;
            }
            if (content != null && usable) {
                frame = ByteBuffer.wrap(content);
            } else if (content == null && !skipDamage()) {
                closeGap(Keys.MAX);
                return null;
            }
        }
        Row row = Row.decode(frame, frame.position());
        frame.position(Row.after(frame, frame.position()));
        if (!corrected) {
            closeGap(row.key());
        }
        previous = row.key();
        return row;
    }

    private void closeGap(byte[] high) {
        if (gapStart != null) {
            gaps.add(new KeyGap(gapStart, high, DAMAGED));
            gapStart = null;
        }
    }

    /** Reads the frame at the position and advances; null if more than one bit of it is wrong. */
    private byte @Nullable [] readFrame() throws IOException {
        if (file.has(position, HEADER_BYTES)) {
            int length = file.intAt(position);
            int copy = ~file.intAt(position + Integer.BYTES);
            byte[] content = Integer.bitCount(length ^ copy) <= 1 ? readContent(length, length == copy) : null;
            if (content == null && Integer.bitCount(length ^ copy) == 1) {
                content = readContent(copy, false);
            }
            damaged |= length != copy;
            if (content != null) {
                return content;
            }
        }
        damaged = true;
        return null;
    }

    private byte @Nullable [] readContent(int length, boolean correctable) throws IOException {
        long start = position + HEADER_BYTES;
        if (!file.has(start, length)) {
            return null;
        }
        int stored = file.intAt(position + CHECKSUM_AT);
        int difference = checksumOf(start, length, checksum) ^ stored;
        // An empty frame ends the file, so damage must not pass for one.
        boolean inChecksum = Integer.bitCount(difference) == 1 && (length > 0 || start == file.size());
        if (difference != 0
                && !(correctable && (inChecksum || CrcMath.flippedBit(difference, length) != CrcMath.NOT_FOUND))) {
            return null;
        }
        byte[] content = file.read(start, length);
        if (difference != 0 && !inChecksum) {
            CrcMath.correct(content, 0, difference);
        }
        corrected = difference != 0;
        damaged |= corrected;
        checksum = inChecksum ? stored ^ difference : stored;
        position = start + length;
        return content;
    }

    private int checksumOf(long start, int length, int earlier) throws IOException {
        int sum = earlier;
        for (long done = 0; done < length; done += CHUNK_BYTES) {
            sum = CrcMath.extend(sum, file.read(start + done, (int) Math.min(CHUNK_BYTES, length - done)), 0);
        }
        return sum;
    }

    /**
     * Advances to the next frame that can be verified, and returns whether there is one. Each checksum continues the previous one,
     * so that takes the header of the frame before it.
     */
    private boolean skipDamage() throws IOException {
        long window = 0;
        for (long start = position; start < file.size(); start += CHUNK_BYTES) {
            byte[] chunk = file.read(start, (int) Math.min(CHUNK_BYTES, file.size() - start));
            for (int i = 0; i < chunk.length; i++) {
                window = (window << Byte.SIZE) | Byte.toUnsignedLong(chunk[i]);
                int length = (int) (window >>> Integer.SIZE);
                long at = start + i + 1 - Long.BYTES;
                if (length > 0 && length == ~(int) window && at >= position && precedesFrame(at, length)) {
                    checksum = file.intAt(at + CHECKSUM_AT);
                    position = at + HEADER_BYTES + length;
                    return true;
                }
            }
        }
        return false;
    }

    private boolean precedesFrame(long at, int length) throws IOException {
        long next = at + HEADER_BYTES + length;
        if (!file.has(next, HEADER_BYTES)) {
            return false;
        }
        int nextLength = file.intAt(next);
        return nextLength > 0
                && nextLength == ~file.intAt(next + Integer.BYTES)
                && file.has(next + HEADER_BYTES, nextLength)
                && checksumOf(next + HEADER_BYTES, nextLength, file.intAt(at + CHECKSUM_AT))
                        == file.intAt(next + CHECKSUM_AT);
    }
}
