package io.raftify.replication.hash;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Decodes stored text. That is UTF-8, in which an unpaired surrogate has three bytes as if it were a character. Internal to raftify. */
public final class Wtf8 {

    private static final int SURROGATE_LENGTH = 3;

    private Wtf8() {}

    /** Returns null if the bytes are malformed. */
    public static @Nullable String decode(byte[] bytes, int start, int end) {
        String usual = new String(bytes, start, end - start, StandardCharsets.UTF_8);
        if (usual.indexOf('\uFFFD') < 0) {
            return usual;
        }
        ByteBuffer in = ByteBuffer.wrap(bytes, start, end - start);
        CharBuffer text = CharBuffer.allocate(end - start);
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        while (decoder.decode(in, text, true).isError()) {
            int at = in.position();
            if (!isSurrogate(bytes, at, end)) {
                return null;
            }
            text.put((char) (0xd000 | ((bytes[at + 1] & 0x3f) << 6) | (bytes[at + 2] & 0x3f)));
            in.position(at + SURROGATE_LENGTH);
        }
        return text.flip().toString();
    }

    static boolean hasSurrogate(byte[] bytes, int start, int end) {
        for (int at = start; at < end; at++) {
            if (isSurrogate(bytes, at, end)) {
                return true;
            }
        }
        return false;
    }

    /** The number of bytes that encode the text. */
    static int lengthOf(String text) {
        return text.codePoints().map(Wtf8::lengthOfCodePoint).sum();
    }

    private static int lengthOfCodePoint(int point) {
        if (point < 0x800) {
            return point < 0x80 ? 1 : 2;
        }
        return Character.isBmpCodePoint(point) ? 3 : 4;
    }

    private static boolean isSurrogate(byte[] bytes, int at, int end) {
        return end - at >= SURROGATE_LENGTH
                && bytes[at] == (byte) 0xed
                && (bytes[at + 1] & 0xe0) == 0xa0
                && (bytes[at + 2] & 0xc0) == 0x80;
    }
}
