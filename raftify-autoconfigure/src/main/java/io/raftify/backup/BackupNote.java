package io.raftify.backup;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The first file of a backup's archive, which says what the backup holds. */
@NullMarked
final class BackupNote {

    private static final Pattern TEXT =
            Pattern.compile("(?s)up to entry (\\d{1,18}),.* at (\\S+Z)\\.\n.*\nCluster id: ([\\w-]+)\n");
    private static final int HEAD_BYTES = 16 << 10;

    private BackupNote() {}

    /** Returns null if the note names no cluster id, as in a backup of an early release. */
    static @Nullable StoredBackup parse(String name, String note) {
        Matcher about = TEXT.matcher(note);
        try {
            return about.find()
                    ? new StoredBackup(
                            name,
                            about.group(3),
                            Instant.parse(about.group(2)),
                            Long.parseLong(about.group(1)),
                            0,
                            true)
                    : null;
        } catch (DateTimeException edited) {
            return null;
        }
    }

    /** Reads only the start of the archive. Returns null if that has no such note. */
    static @Nullable StoredBackup read(BackupStore store, String name) throws IOException {
        Head head = new Head();
        try {
            store.read(name, head);
        } catch (IOException failed) {
            if (!head.isFull()) {
                throw failed;
            }
        }
        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(head.bytes.toByteArray()))) {
            return zip.getNextEntry() == null
                    ? null
                    : parse(name, new String(zip.readNBytes(HEAD_BYTES), StandardCharsets.ISO_8859_1));
        } catch (IOException repacked) {
            return null;
        }
    }

    /** Ends the download once it has enough. */
    private static final class Head extends OutputStream {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        boolean isFull() {
            return bytes.size() >= HEAD_BYTES;
        }

        @Override
        public void write(int value) throws IOException {
            if (isFull()) {
                throw new IOException("The rest of the backup is not needed.");
            }
            bytes.write(value);
        }
    }
}
