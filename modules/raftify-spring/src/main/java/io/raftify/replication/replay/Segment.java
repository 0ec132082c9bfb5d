package io.raftify.replication.replay;

import io.raftify.replication.state.CodeVersion;
import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * One file of the replay record. It is a sequence of frames, each with a length, a CRC32C and a payload. The first payload
 * is the {@link CodeVersion} that wrote the file; the others hold outcomes and digests.
 *
 * @param digests by log index, in the order of the version's fields; 0 where a field has none
 * @param complete whether the file was readable to its end
 * @param prompt whether each command was written before anything of it left the member, which preview 6 and earlier did not do
 */
record Segment(
        CodeVersion version,
        List<OutcomeHash> outcomes,
        NavigableMap<Long, long[]> digests,
        boolean complete,
        boolean prompt) {

    /** A file is closed once it has this size. */
    static final int FULL_BYTES = 1 << 20;

    private static final int MAX_READ_BYTES = 16 << 20;
    private static final byte OUTCOME = 'O';
    private static final byte DIGESTS = 'D';

    /** Follows the version in the first payload, where earlier releases ignore it. */
    private static final byte PROMPT = 'P';

    static byte[] header(CodeVersion version) {
        byte[] described = version.toBytes();
        byte[] payload = Arrays.copyOf(described, described.length + 1);
        payload[described.length] = PROMPT;
        return frame(payload, payload.length);
    }

    long lastIndex() {
        return Math.max(
                outcomes.isEmpty() ? 0 : outcomes.get(outcomes.size() - 1).index(),
                digests.isEmpty() ? 0 : digests.lastKey());
    }

    static void put(OutcomeHash outcome, ByteBuffer payload) {
        payload.put(OUTCOME)
                .putLong(outcome.index())
                .putInt(outcome.entry())
                .putInt(outcome.form())
                .putInt(outcome.value());
    }

    static void put(long index, long[] digests, ByteBuffer payload) {
        payload.put(DIGESTS).putLong(index);
        for (long digest : digests) {
            payload.putLong(digest);
        }
    }

    static byte[] frame(byte[] payload, int length) {
        return ByteBuffer.allocate(2 * Integer.BYTES + length)
                .putInt(length)
                .putInt(checksum(payload, length))
                .put(payload, 0, length)
                .array();
    }

    static Segment read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return parse(in.readNBytes(MAX_READ_BYTES));
        }
    }

    /** Reads up to the first frame that is torn or damaged. */
    static Segment parse(byte[] bytes) {
        ByteBuffer file = ByteBuffer.wrap(bytes);
        CodeVersion version = new CodeVersion(0, List.of());
        List<OutcomeHash> outcomes = new ArrayList<>();
        NavigableMap<Long, long[]> digests = new TreeMap<>();
        boolean prompt = false;
        try {
            byte[] header = payload(file);
            version = CodeVersion.parse(header);
            prompt = header.length > version.toBytes().length;
            while (file.hasRemaining()) {
                ByteBuffer payload = ByteBuffer.wrap(payload(file));
                while (payload.hasRemaining()) {
                    switch (payload.get()) {
                        case OUTCOME ->
                            outcomes.add(new OutcomeHash(
                                    payload.getLong(), payload.getInt(), payload.getInt(), payload.getInt()));
                        case DIGESTS ->
                            digests.put(
                                    payload.getLong(),
                                    version.fields().stream()
                                            .mapToLong(field -> payload.getLong())
                                            .toArray());
                        default -> throw new IOException("Unknown record type");
                    }
                }
            }
            return new Segment(version, outcomes, digests, true, prompt);
        } catch (IOException | BufferUnderflowException damaged) {
            return new Segment(version, outcomes, digests, false, prompt);
        }
    }

    static byte[] payload(ByteBuffer file) throws IOException {
        int length = file.getInt();
        int checksum = file.getInt();
        if (length <= 0 || length > file.remaining()) {
            throw new IOException("Torn frame");
        }
        byte[] payload = new byte[length];
        file.get(payload);
        if (checksum != checksum(payload, length)) {
            throw new IOException("Checksum mismatch");
        }
        return payload;
    }

    private static int checksum(byte[] payload, int length) {
        CRC32C checksum = new CRC32C();
        checksum.update(payload, 0, length);
        return (int) checksum.getValue();
    }
}
