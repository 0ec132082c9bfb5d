package com.example.values;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reads the hashes of outcomes from the files of a replay record, in the format of preview 7. */
final class RecordedHashes {

    private static final String FILE_NAME = "[0-9]{12}\\..+";
    private static final byte OUTCOME = 'O';

    /** The hashes of the entry, of the result's form and of the result. */
    private static final int HASH_BYTES = 3 * Integer.BYTES;

    private RecordedHashes() {}

    /** Returns the hashes by log index. */
    static Map<Long, String> in(Path directory) throws IOException {
        Map<Long, String> hashes = new TreeMap<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.sorted().toList()) {
                if (file.getFileName().toString().matches(FILE_NAME)) {
                    read(ByteBuffer.wrap(Files.readAllBytes(file)), hashes);
                }
            }
        }
        return hashes;
    }

    private static void read(ByteBuffer file, Map<Long, String> hashes) {
        var unusedHeader = nextFrame(file);
        while (file.hasRemaining()) {
            ByteBuffer frame = nextFrame(file);
            // Digests can end a frame. Timing decides at which entries they are taken.
            while (frame.hasRemaining() && frame.get() == OUTCOME) {
                long index = frame.getLong();
                byte[] hash = new byte[HASH_BYTES];
                frame.get(hash);
                hashes.merge(index, HexFormat.of().formatHex(hash), (earlier, later) -> earlier + " " + later);
            }
        }
    }

    private static ByteBuffer nextFrame(ByteBuffer file) {
        byte[] payload = new byte[file.getInt()];
        var unusedChecksum = file.getInt();
        file.get(payload);
        return ByteBuffer.wrap(payload);
    }
}
