package io.raftify.replication.encoding.format;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A cache of short ASCII names, which saves all parsers a string and its hash for each property. It has a fixed size, and a new name
 * replaces an old one. No input can therefore fill it or slow it down, and a lookup always gives the text of its bytes. Thread-safe.
 */
@NullMarked
final class PropertyNames {

    private static final int MAX_LENGTH = 64;
    private static final int SLOT_BITS = 12;
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /** Entries are immutable, so a race can only lose one. A name is in one of two adjacent slots. */
    private static final @Nullable Entry[] SLOTS = new Entry[1 << SLOT_BITS];

    private PropertyNames() {}

    /** The text of these bytes; null if they are too many, or not ASCII. */
    static @Nullable String of(byte[] bytes, int start, int length) {
        if (length > MAX_LENGTH) {
            return null;
        }
        long head = head(bytes, start, length);
        long tail = length > Long.BYTES ? (long) LONGS.get(bytes, start + length - Long.BYTES) : 0;
        int slot = (int) (((head * GOLDEN_RATIO + tail + length) * GOLDEN_RATIO) >>> (Long.SIZE - SLOT_BITS));
        Entry first = SLOTS[slot];
        if (first != null && first.matches(head, tail, bytes, start, length)) {
            return first.name;
        }
        Entry second = SLOTS[slot ^ 1];
        if (second != null && second.matches(head, tail, bytes, start, length)) {
            return second.name;
        }
        String name = new String(bytes, start, length, StandardCharsets.US_ASCII);
        if (name.indexOf('\uFFFD') >= 0) {
            return null;
        }
        if (first != null) {
            SLOTS[slot ^ 1] = first;
        }
        SLOTS[slot] = new Entry(head, tail, length, name);
        return name;
    }

    /** The first eight bytes, padded with zeros. */
    private static long head(byte[] bytes, int start, int length) {
        if (bytes.length - start >= Long.BYTES) {
            long word = (long) LONGS.get(bytes, start);
            return length >= Long.BYTES ? word : word & ((1L << (length * Byte.SIZE)) - 1);
        }
        long head = 0;
        for (int i = start + length - 1; i >= start; i--) {
            head = (head << Byte.SIZE) | Byte.toUnsignedInt(bytes[i]);
        }
        return head;
    }

    /** A name with its first and last eight bytes, which are all that most names have. */
    private record Entry(long head, long tail, int length, String name) {

        boolean matches(long otherHead, long otherTail, byte[] bytes, int start, int otherLength) {
            if (head != otherHead || tail != otherTail || length != otherLength) {
                return false;
            }
            for (int i = Long.BYTES; i < length - Long.BYTES; i++) {
                if (name.charAt(i) != bytes[start + i]) {
                    return false;
                }
            }
            return true;
        }
    }
}
