package io.raftify.replication.encoding.format;

import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the commonest values without a Jackson parser or generator, which cost more than the values. Every method returns null
 * for anything else, including malformed input, and Jackson then decides.
 */
public final class CborScalars {

    // Major types of RFC 8949.
    private static final int UNSIGNED = 0;
    private static final int NEGATIVE = 1;
    private static final int TEXT = 3;
    private static final int ARRAY = 4;

    private static final byte FALSE = (byte) 0xf4;
    private static final byte TRUE = (byte) 0xf5;

    /** Smaller arguments are part of the initial byte; 24 to 27 announce 1, 2, 4 or 8 more bytes. */
    private static final int INLINE = 24;

    private final byte[] bytes;
    private int position;

    private CborScalars(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Arguments that are all {@code int}, {@code long}, {@code boolean} or ASCII text. */
    public static Object @Nullable [] readArray(List<Type> types, byte[] bytes) {
        CborScalars input = new CborScalars(bytes);
        if (input.argument(ARRAY) != types.size()) {
            return null;
        }
        Object[] values = new Object[types.size()];
        for (int i = 0; i < values.length; i++) {
            Object value = input.next(types.get(i));
            if (value == null) {
                return null;
            }
            values[i] = value;
        }
        return input.position == bytes.length ? values : null;
    }

    /** One {@code int}, {@code long}, {@code boolean} or ASCII text. */
    public static @Nullable Object read(Type type, byte[] bytes) {
        CborScalars input = new CborScalars(bytes);
        Object value = input.next(type);
        return input.position == bytes.length ? value : null;
    }

    /** A {@code boolean}, or an {@code int} or {@code long} in the range of an {@code int}. */
    public static byte @Nullable [] write(Type type, @Nullable Object value) {
        if (value instanceof Boolean flag && isBoolean(type)) {
            return new byte[] {flag ? TRUE : FALSE};
        }
        if (value instanceof Integer number && isInt(type)) {
            return write(number);
        }
        return value instanceof Long number && isLong(type) && number == number.intValue()
                ? write(number.intValue())
                : null;
    }

    private static byte[] write(int number) {
        int major = (number < 0 ? NEGATIVE : UNSIGNED) << 5;
        int argument = number < 0 ? ~number : number;
        if (argument < INLINE) {
            return new byte[] {(byte) (major | argument)};
        }
        int size = argument <= 0xff ? 1 : argument <= 0xffff ? 2 : 4;
        byte[] written = new byte[1 + size];
        written[0] = (byte) (major | (INLINE + Integer.numberOfTrailingZeros(size)));
        for (int i = size; i > 0; i--, argument >>>= Byte.SIZE) {
            written[i] = (byte) argument;
        }
        return written;
    }

    private @Nullable Object next(Type type) {
        if (position == bytes.length) {
            return null;
        }
        if (type == String.class) {
            return text();
        }
        if (isBoolean(type)) {
            byte flag = bytes[position++];
            return (flag == TRUE || flag == FALSE) ? Boolean.valueOf(flag == TRUE) : null;
        }
        boolean negative = (bytes[position] & 0xff) >> 5 == NEGATIVE;
        long argument = argument(negative ? NEGATIVE : UNSIGNED);
        long number = negative ? ~argument : argument;
        if (argument >= 0 && isLong(type)) {
            return number;
        }
        return argument >= 0 && isInt(type) && number == (int) number ? Integer.valueOf((int) number) : null;
    }

    private @Nullable String text() {
        long length = argument(TEXT);
        if (length < 0 || length > bytes.length - position) {
            return null;
        }
        int start = position;
        for (int end = start + (int) length; position < end; position++) {
            if (bytes[position] < 0) {
                return null;
            }
        }
        return new String(bytes, start, position - start, StandardCharsets.US_ASCII);
    }

    /** The number or length of the next item; negative if the item has another type, is truncated, or is too large. */
    private long argument(int major) {
        if (position == bytes.length || (bytes[position] & 0xff) >> 5 != major) {
            return -1;
        }
        int initial = bytes[position++] & 0x1f;
        if (initial < INLINE) {
            return initial;
        }
        int size = 1 << (initial - INLINE);
        if (size > Long.BYTES || size > bytes.length - position) {
            return -1;
        }
        long argument = 0;
        for (int i = 0; i < size; i++) {
            argument = (argument << Byte.SIZE) | (bytes[position++] & 0xff);
        }
        return argument;
    }

    private static boolean isBoolean(Type type) {
        return type == boolean.class || type == Boolean.class;
    }

    private static boolean isInt(Type type) {
        return type == int.class || type == Integer.class;
    }

    private static boolean isLong(Type type) {
        return type == long.class || type == Long.class;
    }
}
