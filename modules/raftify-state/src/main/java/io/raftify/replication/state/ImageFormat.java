package io.raftify.replication.state;

import io.raftify.node.FormatVersion;
import io.raftify.replication.hash.Sha256;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The persistent format of a state image. Numbers are big-endian; a text is its length in bytes, as an int, and its UTF-8.
 *
 * <pre>
 * image    = magic version count entry*count content*count digest
 * magic    = "RFTS"
 * version  = int                            of this format
 * count    = int                            of sections
 * entry    = 'G' ""                         what the fields refer to, which are its roots; comes first
 *          | 'F' bean field type formerly   a field of a bean, its type as {@code StateSchema} writes it; the content is
 *                                           empty, or the {@code TableReference} of a stored map
 *          | 'S' bean                       what a bean wrote itself
 *          | 'L' name                       what a {@link LibraryState} wrote
 * formerly = count name*                    what the field was called before, for builds that still call it so
 * content  = block* 0 length                in the order of the entries
 * block    = int &gt; 0, as many bytes
 * length   = long                           of all blocks of the content together
 * digest   = SHA-256 of everything before it
 * </pre>
 *
 * <p>What is in the image is known before the first content, and a content is written without knowing how long it gets:
 * so that either side can pass on what it has, and no image needs to fit into memory.
 */
final class ImageFormat {

    static final int MAGIC = 0x52465453;
    private static final int DIGEST_BYTES = 32;
    private static final int BLOCK_BYTES = 1 << 16;

    private ImageFormat() {}

    enum SectionType {
        GRAPH('G'),
        FIELD('F'),
        STREAM('S'),
        LIBRARY('L');

        private final char letter;

        SectionType(char letter) {
            this.letter = letter;
        }

        private static SectionType of(int letter) throws IOException {
            for (SectionType each : values()) {
                if (each.letter == letter) {
                    return each;
                }
            }
            throw new IOException("The state has a section of the unknown type " + letter);
        }
    }

    /**
     * What one section is.
     *
     * @param owner the bean, or the part of the library
     * @param field the field; empty if the section is none
     * @param schema the field's type in words; empty if the section is no field
     * @param formerly the field's former names, as {@code field} or, if it was in another bean, {@code bean.field}
     */
    record Entry(SectionType type, String owner, String field, String schema, List<String> formerly) {

        /** Its name alone, or what is no field. */
        Entry(SectionType type, String owner, String field) {
            this(type, owner, field, "", List.of());
        }

        /** Among the former names, marks a field that had its initial value. No field has this name, so older readers ignore it. */
        static final String INITIAL = "<initial>";

        /** Likewise, followed by an empty value within any field that would come back as a default if it were dropped. */
        static final String REPLACED = "<replaced>";

        /** Likewise, followed by the field's {@link KeyOrders} in hexadecimal. Only preview 11 reads it. */
        static final String KEY_ORDERS = "<key-orders>";

        /** Likewise, followed by the field's {@code KotlinSchema}. */
        static final String KOTLIN = "<kotlin>";

        /** Likewise, followed by the classes of the large types in all fields. */
        static final String CLASSES = "<classes>";

        /** Likewise, followed by the {@code ConstructorVersions} of all fields. Releases up to preview 11 write none. */
        static final String CONSTRUCTORS = "<constructors>";

        /** The list of {@link #CLASSES} in an image; empty if it has none. */
        static String classesIn(List<Entry> entries) {
            return noteIn(entries, CLASSES).orElse("");
        }

        /** What follows the first note of this kind. */
        static Optional<String> noteIn(List<Entry> entries, String kind) {
            return entries.stream()
                    .flatMap(entry -> entry.formerly.stream())
                    .filter(note -> note.startsWith(kind))
                    .map(note -> note.substring(kind.length()))
                    .findFirst();
        }
    }

    @FunctionalInterface
    interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    record Section(Entry entry, Content content) {}

    static void write(List<Section> sections, OutputStream target) throws IOException {
        DigestOutputStream out = new DigestOutputStream(target, Sha256.begin());
        DataOutputStream data = new DataOutputStream(out);
        data.writeInt(MAGIC);
        data.writeInt(FormatVersion.WRITTEN);
        data.writeInt(sections.size());
        for (Section section : sections) {
            Entry entry = section.entry();
            data.writeByte(entry.type().letter);
            writeText(entry.owner(), data);
            if (entry.type() == SectionType.FIELD) {
                writeText(entry.field(), data);
                writeText(entry.schema(), data);
                data.writeInt(entry.formerly().size());
                for (String name : entry.formerly()) {
                    writeText(name, data);
                }
            }
        }
        for (Section section : sections) {
            Blocks blocks = new Blocks(data);
            OutputStream content = new BufferedOutputStream(blocks, BLOCK_BYTES);
            section.content().writeTo(content);
            content.flush();
            blocks.end();
        }
        target.write(out.getMessageDigest().digest());
    }

    private static void writeText(String text, DataOutputStream data) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        data.writeInt(bytes.length);
        data.write(bytes);
    }

    /**
     * Reads all of it and holds it against its digest.
     *
     * @throws IOException if it is damaged
     */
    static void checkDigest(InputStream in) throws IOException {
        MessageDigest digest = Sha256.begin();
        byte[] buffer = new byte[BLOCK_BYTES];
        int held = in.readNBytes(buffer, 0, BLOCK_BYTES);
        while (held == BLOCK_BYTES) {
            // What may be the digest stays.
            digest.update(buffer, 0, held - DIGEST_BYTES);
            System.arraycopy(buffer, held - DIGEST_BYTES, buffer, 0, DIGEST_BYTES);
            held = DIGEST_BYTES + in.readNBytes(buffer, DIGEST_BYTES, BLOCK_BYTES - DIGEST_BYTES);
        }
        if (held < DIGEST_BYTES) {
            throw new EOFException("The state is cut short: " + held + " bytes are no snapshot");
        }
        digest.update(buffer, 0, held - DIGEST_BYTES);
        if (!MessageDigest.isEqual(digest.digest(), Arrays.copyOfRange(buffer, held - DIGEST_BYTES, held))) {
            throw new IOException("The state is damaged: its digest does not match its bytes");
        }
    }

    /** Reads the list of what is in the image, whose digest is right; the contents follow in the stream. */
    static List<Entry> readEntries(DataInputStream in) throws IOException {
        if (in.readInt() != MAGIC) {
            throw new IOException("This is not the state of replicated beans");
        }
        String refusal = FormatVersion.refusal(in.readInt());
        if (refusal != null) {
            throw new IOException("The state of replicated beans cannot be read: " + refusal);
        }
        List<Entry> entries = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            SectionType type = SectionType.of(in.readUnsignedByte());
            String owner = readText(in);
            entries.add(
                    type == SectionType.FIELD
                            ? new Entry(type, owner, readText(in), readText(in), readNames(in))
                            : new Entry(type, owner, ""));
        }
        return entries;
    }

    private static List<String> readNames(DataInputStream in) throws IOException {
        List<String> names = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            names.add(readText(in));
        }
        return names;
    }

    private static String readText(DataInputStream in) throws IOException {
        int length = in.readInt();
        byte[] bytes = in.readNBytes(Math.max(0, length));
        if (bytes.length != length) {
            throw new EOFException("The state is malformed: it has no text of " + length + " bytes");
        }
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /** One content on its way out, a block for each time that it is written to. */
    private static final class Blocks extends OutputStream {

        private final DataOutputStream data;
        private long length;

        Blocks(DataOutputStream data) {
            this.data = data;
        }

        @Override
        public void write(int b) throws IOException {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int count) throws IOException {
            data.writeInt(count);
            data.write(bytes, offset, count);
            length += count;
        }

        void end() throws IOException {
            data.writeInt(0);
            data.writeLong(length);
        }
    }

    /** One content on its way in. Ends where the content ends; what is left unread is passed over by {@link #finish}. */
    static final class ContentStream extends InputStream {

        private final DataInputStream data;
        private int left;
        private long unread;
        private boolean ended;

        ContentStream(DataInputStream data) {
            this(data, 0);
        }

        /** With the length that an earlier pass has found, {@link #available} is exact. */
        ContentStream(DataInputStream data, long length) {
            this.data = data;
            this.unread = length;
        }

        @Override
        public int available() {
            return Math.clamp(unread, 0, Integer.MAX_VALUE);
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] target, int offset, int count) throws IOException {
            if (left == 0 && !ended) {
                left = data.readInt();
                ended = left == 0;
                if (left < 0) {
                    throw new IOException("The state is malformed: it has a block of " + left + " bytes");
                }
            }
            if (ended) {
                return -1;
            }
            int read = Math.min(count, left);
            data.readFully(target, offset, read);
            left -= read;
            unread -= read;
            return read;
        }

        /** Skips the rest, and returns the length of the whole content. */
        long finish() throws IOException {
            transferTo(OutputStream.nullOutputStream());
            return data.readLong();
        }

        @Override
        public void close() {
            // The next content follows in the same stream.
        }
    }
}
