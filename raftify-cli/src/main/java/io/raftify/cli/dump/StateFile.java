package io.raftify.cli.dump;

import io.raftify.member.common.FormatLevel;
import io.raftify.replication.state.PlainImage;
import io.raftify.replication.stored.PlainMap;
import io.raftify.storage.CrcMath;
import io.raftify.storage.FileBytes;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the application's part of a snapshot's state file, and whether that is intact.
 *
 * <pre>
 * file = header (-level guard)? length sessions image trailer    the trailer is the length and CRC32C of what the header precedes
 * </pre>
 */
final class StateFile {

    private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;
    private static final int TRAILER_BYTES = 2 * Long.BYTES;
    private static final byte[] IMAGE_MAGIC = PlainImage.magic();

    private final FileBytes file;
    private OptionalLong checksum = OptionalLong.empty();
    private @Nullable Integer level;
    private long start;
    private long end;
    private boolean image;
    private boolean certain;

    StateFile(FileBytes file) throws IOException {
        this.file = file;
        end = file.size() - TRAILER_BYTES;
        boolean hasTrailer = end >= HEADER_BYTES + Integer.BYTES && file.longAt(end) == end - HEADER_BYTES;
        int difference =
                end < HEADER_BYTES + Integer.BYTES ? -1 : computeChecksum() ^ file.intAt(file.size() - Integer.BYTES);
        if (difference == 0) {
            checksum = OptionalLong.of(Integer.toUnsignedLong(file.intAt(file.size() - Integer.BYTES)));
            locate();
            certain = true;
            readLevel();
            return;
        }
        // The image's SHA-256 confirms a correction, and makes damage outside the image harmless.
        long bit = hasTrailer ? CrcMath.flippedBit(difference, end - HEADER_BYTES) : CrcMath.NOT_FOUND;
        if (bit != CrcMath.NOT_FOUND) {
            file.flip(bit + HEADER_BYTES * Byte.SIZE);
            locate();
            if (matchesDigest(end)) {
                certain = true;
                readLevel();
                return;
            }
            file.flip(CrcMath.NOT_FOUND);
        }
        locate();
        if (!image) {
            start = file.find(IMAGE_MAGIC, HEADER_BYTES);
            image = start >= 0;
        }
        for (long last = hasTrailer ? end : file.size(); !certain && end <= last; ) {
            certain = matchesDigest(end);
            end += certain ? 0 : 1;
        }
    }

    private int computeChecksum() throws IOException {
        CheckedInputStream in = new CheckedInputStream(file.stream(HEADER_BYTES, end), new CRC32C());
        in.transferTo(OutputStream.nullOutputStream());
        return (int) in.getChecksum().getValue();
    }

    private void readLevel() throws IOException {
        level = Math.max(FormatLevel.BASE, -file.intAt(HEADER_BYTES));
        if (level > FormatLevel.HIGHEST) {
            throw new DumpException("Not dumped: the snapshot has format level " + level
                    + ", which this version cannot read. Use the CLI of the release that wrote it.");
        }
    }

    private void locate() throws IOException {
        long at = HEADER_BYTES;
        if (file.has(at, Integer.BYTES) && file.intAt(at) < 0) {
            at += 2 * Integer.BYTES;
        }
        start = file.has(at, Integer.BYTES) ? at + Integer.BYTES + file.intAt(at) : -1;
        image = file.has(start, IMAGE_MAGIC.length) && Arrays.equals(file.read(start, IMAGE_MAGIC.length), IMAGE_MAGIC);
    }

    private boolean matchesDigest(long imageEnd) {
        try {
            if (image) {
                PlainImage.verify(file.stream(start, imageEnd));
            }
            return image;
        } catch (IOException mismatch) {
            return false;
        }
    }

    /** Empty if the file is damaged. */
    OptionalLong checksum() {
        return checksum;
    }

    /** Null if it is unknown. */
    @Nullable Integer formatLevel() {
        return level;
    }

    /** Whether the application's part is what was written. */
    boolean isCertain() {
        return certain;
    }

    /** False for the state of a custom state machine, and if the start of the image is lost. */
    boolean isImage() {
        return image;
    }

    InputStream content() {
        return file.stream(start, end);
    }

    /** Searches a damaged file for the reference to a table, which is one block of a section; null if it is lost. */
    @Nullable PlainMap findMap(String table) throws IOException {
        ByteArrayOutputStream name = new ByteArrayOutputStream();
        new DataOutputStream(name).writeUTF(table);
        long reference = file.find(name.toByteArray(), HEADER_BYTES) - 1;
        if (reference < 0) {
            return null;
        }
        int length = file.intAt(reference - Integer.BYTES);
        long after = reference + length;
        if (length <= 0
                || !file.has(after, Integer.BYTES + Long.BYTES)
                || file.longAt(after + Integer.BYTES) != length) {
            return null;
        }
        try {
            return PlainMap.read(file.stream(reference, after));
        } catch (IOException malformed) {
            return null;
        }
    }
}
