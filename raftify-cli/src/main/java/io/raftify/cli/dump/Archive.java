package io.raftify.cli.dump;

import io.raftify.internal.DataLayout;
import io.raftify.storage.FileBytes;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/** Unpacks as much of a backup as possible into temporary files. The files have checksums of their own, so garbage does no harm. */
final class Archive {

    private static final String DIRECTORY = DataLayout.SNAPSHOTS + "/" + DataLayout.SNAPSHOT_PREFIX;
    private static final Pattern INDEX = Pattern.compile("(\\d{1,18})/");
    private static final int MAX_INDEX_BYTES = 19;
    private static final int BUFFER_BYTES = 64 << 10;

    /** The empty stored block that a full flush writes (RFC 1951, section 3.2.4). Inflating can start after it. */
    private static final byte[] RESTART_POINT = {0, 0, -1, -1};

    private static final int DATA_DESCRIPTOR = 0x504b0708;

    private final Path path;
    private final FileBytes raw;
    private boolean damaged;

    private Archive(Path path, FileBytes raw) {
        this.path = path;
        this.raw = raw;
    }

    static Source open(Path path, Report report) throws IOException {
        try (FileBytes raw = FileBytes.open(path)) {
            Archive archive = new Archive(path, raw);
            Source source = archive.unpack();
            if (archive.damaged) {
                report.warn("The archive " + path + " is damaged.");
            }
            return source;
        }
    }

    private Source unpack() throws IOException {
        long index = findIndex();
        String state = DIRECTORY + index + "/" + DataLayout.SNAPSHOT_STATE;
        String tables = DIRECTORY + index + "/" + DataLayout.SNAPSHOT_TABLES;
        long tablesAt = raw.find(bytesOf(tables), 0);
        FileBytes unpacked = unpack(state, tablesAt);
        try {
            return new Source(
                    index, unpacked, tablesAt < 0 ? FileBytes.empty() : unpack(tables, -1), tablesAt >= 0, null);
        } catch (IOException failed) {
            unpacked.close();
            throw failed;
        }
    }

    /** Each file's name has the index, in its header and in the central directory, so a majority outvotes damage. */
    private long findIndex() throws IOException {
        Map<Long, Integer> votes = new HashMap<>();
        byte[] prefix = bytesOf(DIRECTORY);
        for (long at = raw.find(prefix, 0); at >= 0; at = raw.find(prefix, at + 1)) {
            long start = at + prefix.length;
            byte[] rest = raw.read(start, (int) Math.min(MAX_INDEX_BYTES, raw.size() - start));
            Matcher index = INDEX.matcher(new String(rest, StandardCharsets.US_ASCII));
            if (index.lookingAt()) {
                votes.merge(Long.parseLong(index.group(1)), 1, Integer::sum);
            }
        }
        return votes.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .orElseThrow(() -> new DumpException("Not dumped: " + path
                        + " holds no snapshot. Give a file that 'raftify backup' wrote, or a data directory."))
                .getKey();
    }

    private static byte[] bytesOf(String name) {
        return name.getBytes(StandardCharsets.US_ASCII);
    }

    /** @param next where the name of the next file is; -1 if that is unknown */
    private FileBytes unpack(String name, long next) throws IOException {
        FileBytes intact = unpackIntact(name);
        if (intact != null) {
            return intact;
        }
        damaged = true;
        long at = raw.find(bytesOf(name), 0);
        // A backup has no extra fields, so the data follows the name in the file's header.
        return at < 0
                ? FileBytes.empty()
                : FileBytes.temporary(out -> inflate(at + name.length(), next > at ? next : raw.size(), out));
    }

    private @Nullable FileBytes unpackIntact(String name) throws IOException {
        try (ZipFile zip = new ZipFile(path.toFile())) {
            ZipEntry entry = zip.getEntry(name);
            return entry == null
                    ? null
                    : FileBytes.temporary(out -> {
                        try (CheckedInputStream in = new CheckedInputStream(zip.getInputStream(entry), new CRC32())) {
                            in.transferTo(out);
                            if (in.getChecksum().getValue() != entry.getCrc()) {
                                throw new ZipException("wrong checksum");
                            }
                        }
                    });
        } catch (ZipException | EOFException | IllegalArgumentException invalid) {
            return null;
        }
    }

    private void inflate(long from, long to, OutputStream out) throws IOException {
        for (long start = from; start < to; ) {
            long stop = inflateUntilFault(start, to, out);
            if (raw.has(stop, Integer.BYTES) && raw.intAt(stop) == DATA_DESCRIPTOR) {
                return;
            }
            long restart = raw.find(RESTART_POINT, Math.max(start, stop - RESTART_POINT.length));
            start = restart < 0 ? to : restart + RESTART_POINT.length;
        }
    }

    /** Returns the position of the first byte that was not used. */
    private long inflateUntilFault(long from, long to, OutputStream out) throws IOException {
        Inflater inflater = new Inflater(true);
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
        try {
            boolean valid = true;
            while (valid && !inflater.finished()) {
                long position = from + inflater.getBytesRead();
                if (inflater.needsInput()) {
                    inflater.setInput(raw.read(position, (int) Math.min(BUFFER_BYTES, to - position)));
                }
                try {
                    valid = inflater.inflate(buffer.clear()) > 0 || from + inflater.getBytesRead() > position;
                } catch (DataFormatException invalid) {
                    valid = false;
                }
                out.write(buffer.array(), 0, buffer.position());
            }
            return from + inflater.getBytesRead();
        } finally {
            inflater.end();
        }
    }
}
