package io.raftify.storage;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** Damages files in place, as a disk would under a running member. */
@NullMarked
public final class BitFlips {

    private BitFlips() {}

    /** Flips a bit in each occurrence of the marker within the first 16 MiB, and returns their number. */
    public static int inEach(Path file, String marker) throws IOException {
        int flipped = 0;
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            byte[] head = new byte[(int) Math.min(open.length(), 16 << 20)];
            open.readFully(head);
            String content = new String(head, StandardCharsets.ISO_8859_1);
            for (int at = content.indexOf(marker); at >= 0; at = content.indexOf(marker, at + 1)) {
                open.seek(at);
                open.write(head[at] ^ 1);
                flipped++;
            }
        }
        return flipped;
    }
}
