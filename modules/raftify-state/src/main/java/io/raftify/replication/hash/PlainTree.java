package io.raftify.replication.hash;

import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;

/**
 * Computes a {@link TreeHash} directly from the bytes of an ordinary value, without a parser and its strings. It gives up on anything
 * else, including malformed input and whatever could reach a limit of the parser, and the parser then decides.
 */
final class PlainTree {

    // Major types of RFC 8949.
    private static final int UNSIGNED = 0;
    private static final int NEGATIVE = 1;
    private static final int BYTES = 2;
    private static final int TEXT = 3;
    private static final int ARRAY = 4;

    // Initial bytes.
    private static final int ARRAY_OF_TWO = 0x82;
    private static final int OPEN_ARRAY = 0x9f;
    private static final int OPEN_MAP = 0xbf;
    private static final int DECIMAL_TAG = 0xc4;
    private static final int FALSE = 0xf4;
    private static final int TRUE = 0xf5;
    private static final int NULL = 0xf6;
    private static final int FLOAT = 0xfa;
    private static final int DOUBLE = 0xfb;
    private static final int BREAK = 0xff;

    /** Smaller arguments are part of the initial byte; 24 to 27 announce 1, 2, 4 or 8 more bytes. */
    private static final int INLINE = 24;

    /** In the whole value. The parser's table of names overflows only if more than 512 of them collide. */
    private static final int MAX_NAMES = 500;

    private final byte[] bytes;
    private final StreamReadConstraints limits;
    private int position;
    private int names;
    private boolean gaveUp;

    private PlainTree(byte[] bytes, StreamReadConstraints limits) {
        this.bytes = bytes;
        this.limits = limits;
    }

    /** Empty if the value needs the parser, which has these limits. */
    static OptionalLong hash(byte[] value, StreamReadConstraints limits) {
        if (limits.hasMaxDocumentLength() || limits.hasMaxTokenCount()) {
            return OptionalLong.empty();
        }
        PlainTree tree = new PlainTree(value, limits);
        long hash = tree.value(1);
        return tree.gaveUp ? OptionalLong.empty() : OptionalLong.of(hash);
    }

    private long value(int depth) {
        if (depth > limits.getMaxNestingDepth()) {
            return giveUp();
        }
        int initial = next();
        return switch (initial) {
            case OPEN_MAP -> map(depth);
            case OPEN_ARRAY -> openArray(depth);
            case DECIMAL_TAG -> decimal();
            case NULL -> TreeHash.NULL;
            case FALSE -> TreeHash.mix(JsonToken.VALUE_FALSE.id(), TreeHash.ofText("false"));
            case TRUE -> TreeHash.mix(JsonToken.VALUE_TRUE.id(), TreeHash.ofText("true"));
            case FLOAT -> TreeHash.ofFloatingPoint(Float.intBitsToFloat((int) bits(Float.BYTES)));
            case DOUBLE -> TreeHash.ofFloatingPoint(Double.longBitsToDouble(bits(Double.BYTES)));
            default ->
                switch (initial >> 5) {
                    case BYTES -> TreeHash.mix(JsonToken.VALUE_EMBEDDED_OBJECT.id(), binary(length(initial)));
                    case TEXT -> TreeHash.mix(JsonToken.VALUE_STRING.id(), text(length(initial)));
                    case ARRAY -> array(length(initial), depth);
                    default -> TreeHash.ofInteger(integer(initial));
                };
        };
    }

    private long map(int depth) {
        long hash = JsonToken.START_OBJECT.id();
        while (!isAtEnd()) {
            int initial = next();
            if (initial >> 5 != TEXT || ++names > MAX_NAMES) {
                return giveUp();
            }
            long name = name(length(initial));
            hash += TreeHash.ofField(name, value(depth + 1));
        }
        return hash;
    }

    private long openArray(int depth) {
        long hash = JsonToken.START_ARRAY.id();
        while (!isAtEnd()) {
            hash = TreeHash.mix(hash, value(depth + 1));
        }
        return hash;
    }

    private long array(int length, int depth) {
        long hash = JsonToken.START_ARRAY.id();
        for (int i = 0; i < length && !gaveUp; i++) {
            hash = TreeHash.mix(hash, value(depth + 1));
        }
        return hash;
    }

    private long decimal() {
        if (next() != ARRAY_OF_TWO) {
            return giveUp();
        }
        long exponent = integer(next());
        long unscaled = integer(next());
        return exponent != (short) exponent
                ? giveUp()
                : TreeHash.ofText(BigDecimal.valueOf(unscaled, (int) -exponent).toString());
    }

    /** Any name but a plain one is left to the parser. */
    private long name(int length) {
        return length > limits.getMaxNameLength() || !isPlainAscii(length) ? giveUp() : ascii(length);
    }

    private long text(int length) {
        if (length > limits.getMaxStringLength()) {
            return giveUp();
        }
        if (isPlainAscii(length)) {
            return ascii(length);
        }
        String text = new String(bytes, position, length, StandardCharsets.UTF_8);
        position += length;
        return text.indexOf('\uFFFD') < 0 ? TreeHash.ofText(text) : giveUp();
    }

    private boolean isPlainAscii(int length) {
        for (int i = position; i < position + length; i++) {
            if (bytes[i] <= 0) {
                return false;
            }
        }
        return true;
    }

    private long ascii(int length) {
        position += length;
        return TreeHash.ofBytes(bytes, position - length, position);
    }

    /** As {@link java.util.Arrays#hashCode(byte[])}. */
    private int binary(int length) {
        int hash = 1;
        for (int end = position + length; position < end; position++) {
            hash = 31 * hash + bytes[position];
        }
        return hash;
    }

    private long integer(int initial) {
        return switch (initial >> 5) {
            case UNSIGNED -> argument(initial);
            case NEGATIVE -> ~argument(initial);
            default -> giveUp();
        };
    }

    /** At most the number of remaining bytes. */
    private int length(int initial) {
        long length = argument(initial);
        return length > bytes.length - position ? giveUp() : (int) length;
    }

    /** Never negative. */
    private long argument(int initial) {
        int info = initial & 0x1f;
        if (info < INLINE) {
            return info;
        }
        int size = 1 << (info - INLINE);
        long argument = size > Long.BYTES ? -1 : bits(size);
        return argument < 0 ? giveUp() : argument;
    }

    private long bits(int size) {
        long bits = 0;
        for (int i = 0; i < size; i++) {
            bits = (bits << Byte.SIZE) | next();
        }
        return bits;
    }

    /** Whether an open array or map has no more content. Consumes its end. */
    private boolean isAtEnd() {
        if (next() == BREAK || gaveUp) {
            return true;
        }
        position--;
        return false;
    }

    private int next() {
        return position < bytes.length ? Byte.toUnsignedInt(bytes[position++]) : giveUp();
    }

    /** Returns 0, and skips the remaining input so that all callers end. */
    private int giveUp() {
        gaveUp = true;
        position = bytes.length;
        return 0;
    }
}
