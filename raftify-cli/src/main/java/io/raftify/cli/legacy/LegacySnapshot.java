package io.raftify.cli.legacy;

import com.google.common.io.CountingOutputStream;
import com.google.protobuf.ByteString;
import io.raftify.cli.migration.MigrationException;
import io.raftify.cli.migration.Source;
import io.raftify.replication.hash.Sha256;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Converts a snapshot's state file, whose checksum has been verified. The beans' sections are streamed through unchanged. Log time,
 * sessions and keys move from the end of the image to the front of the file, so it is read twice.
 *
 * @param index of the last entry that the snapshot covers
 */
record LegacySnapshot(long index, boolean customStateMachine) implements Source.StateCopy {

    private static final int FILE_HEADER_BYTES = 12;
    private static final int FILE_TRAILER_BYTES = 16;

    /** "RFTS" and the image's version. */
    private static final long OLD_IMAGE = 0x5246_5453_0000_0003L;

    private static final long NEW_IMAGE = 0x5246_5453_0000_0001L;
    private static final int BUFFER_BYTES = 1 << 16;

    /** One line of an image's table of contents, with its encoding. */
    private record Section(boolean library, String name, ByteString encoded) {}

    @Override
    public void write(Path file, OutputStream target) throws IOException {
        LegacyLibraryState library = readLibrary(file);
        try (DataInputStream in = open(file)) {
            copy(in, FILE_HEADER_BYTES, target);
            CountingOutputStream counted = new CountingOutputStream(target);
            CheckedOutputStream state = new CheckedOutputStream(counted, new CRC32C());
            LegacyLibraryState.writeBytes(
                    library == null ? LegacyLibraryState.emptyDeduplication() : library.deduplication(),
                    new DataOutputStream(state));
            if (library == null) {
                copy(in, Files.size(file) - FILE_HEADER_BYTES - FILE_TRAILER_BYTES, state);
            } else {
                writeImage(in, library.sections(index), state);
            }
            target.write(ByteBuffer.allocate(FILE_TRAILER_BYTES)
                    .putLong(counted.getCount())
                    .putLong(state.getChecksum().getValue())
                    .array());
        }
    }

    private static DataInputStream open(Path file) throws IOException {
        return new DataInputStream(new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES));
    }

    /** Null for a custom state machine. */
    private @Nullable LegacyLibraryState readLibrary(Path file) throws IOException {
        try (DataInputStream in = open(file)) {
            in.skipNBytes(FILE_HEADER_BYTES);
            if ((in.readLong() == OLD_IMAGE) == customStateMachine) {
                throw LegacyEntries.wrongStateMachine("The snapshot " + file, customStateMachine);
            }
            if (customStateMachine) {
                return null;
            }
            Map<String, byte[]> parts = new HashMap<>();
            for (Section section : readContents(in)) {
                ByteArrayOutputStream part = new ByteArrayOutputStream();
                for (int block = in.readInt(); block != 0; block = in.readInt()) {
                    copy(in, block, section.library() ? part : OutputStream.nullOutputStream());
                }
                in.skipNBytes(Long.BYTES);
                if (section.library()) {
                    parts.put(section.name(), part.toByteArray());
                }
            }
            return new LegacyLibraryState(parts);
        }
    }

    private static List<Section> readContents(DataInputStream in) throws IOException {
        List<Section> sections = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            ByteString.Output encoded = ByteString.newOutput();
            DataOutputStream out = new DataOutputStream(encoded);
            int type = in.readUnsignedByte();
            out.writeByte(type);
            String name = copyText(in, out);
            if (type == 'F') {
                copyText(in, out); // field
                copyText(in, out); // schema
                int formerNames = in.readInt();
                out.writeInt(formerNames);
                for (int i = 0; i < formerNames; i++) {
                    copyText(in, out);
                }
            } else if (type != 'S' && type != 'L') {
                throw new MigrationException(
                        "The snapshot has a section of type " + type + ", which preview 1 does not write.");
            }
            sections.add(new Section(type == 'L', name, encoded.toByteString()));
        }
        return sections;
    }

    private static String copyText(DataInputStream in, DataOutputStream out) throws IOException {
        byte[] text = LegacyLibraryState.readBytes(in, in.readInt());
        LegacyLibraryState.writeBytes(text, out);
        return new String(text, StandardCharsets.UTF_8);
    }

    private static void writeImage(DataInputStream in, Map<String, byte[]> library, OutputStream target)
            throws IOException {
        in.skipNBytes(Long.BYTES);
        List<Section> sections = readContents(in);
        List<Section> ofBeans =
                sections.stream().filter(section -> !section.library()).toList();
        MessageDigest digest = Sha256.begin();
        DataOutputStream out = new DataOutputStream(new DigestOutputStream(target, digest));
        out.writeLong(NEW_IMAGE);
        out.writeInt(ofBeans.size() + library.size());
        for (Section section : ofBeans) {
            section.encoded().writeTo(out);
        }
        for (String name : library.keySet()) {
            out.writeByte('L');
            LegacyLibraryState.writeBytes(name.getBytes(StandardCharsets.UTF_8), out);
        }
        for (Section section : sections) {
            copyBlocks(in, section.library() ? new DataOutputStream(OutputStream.nullOutputStream()) : out);
        }
        for (byte[] content : library.values()) {
            LegacyLibraryState.writeBytes(content, out);
            out.writeInt(0);
            out.writeLong(content.length);
        }
        target.write(digest.digest());
    }

    private static void copyBlocks(DataInputStream in, DataOutputStream out) throws IOException {
        int block;
        do {
            block = in.readInt();
            out.writeInt(block);
            copy(in, block, out);
        } while (block != 0);
        out.writeLong(in.readLong());
    }

    private static void copy(DataInputStream in, long length, OutputStream out) throws IOException {
        for (long left = length; left != 0; left -= Math.min(left, BUFFER_BYTES)) {
            out.write(LegacyLibraryState.readBytes(in, (int) Math.min(left, BUFFER_BYTES)));
        }
    }
}
