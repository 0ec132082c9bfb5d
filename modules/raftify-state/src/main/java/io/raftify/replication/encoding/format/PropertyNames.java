package io.raftify.replication.encoding.format;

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

    /** Entries are immutable, so a race can only lose one. A name is in one of two adjacent slots. */
    private static final @Nullable Entry[] SLOTS = new Entry[1 << SLOT_BITS];

    private PropertyNames() {}

    /** The text of these bytes; null if they are too many, or not ASCII. */
    static @Nullable String of(byte[] bytes, int start, int length) {
        if (length > MAX_LENGTH) {
            return null;
        }
        long head = 0;
        int hash = 0;
        int bits = 0;
        for (int i = start + length - 1; i >= start; i--) {
            head = (head << Byte.SIZE) | bytes[i];
            hash = hash * 31 + bytes[i];
            bits |= bytes[i];
        }
        if (bits < 0) {
            return null;
        }
        int slot = (hash * 0x9E3779B9) >>> (Integer.SIZE - SLOT_BITS);
        Entry first = SLOTS[slot];
        if (first != null && first.matches(head, bytes, start, length)) {
            return first.name;
        }
        Entry second = SLOTS[slot ^ 1];
        if (second != null && second.matches(head, bytes, start, length)) {
            return second.name;
        }
        String name = new String(bytes, start, length, StandardCharsets.US_ASCII);
        if (first != null) {
            SLOTS[slot ^ 1] = first;
        }
        SLOTS[slot] = new Entry(head, name);
        return name;
    }

    /** A name with its first eight bytes, which are all that most names have. */
    private record Entry(long head, String name) {

        boolean matches(long otherHead, byte[] bytes, int start, int length) {
            if (head != otherHead || name.length() != length) {
                return false;
            }
            for (int i = Long.BYTES; i < length; i++) {
                if (name.charAt(i) != bytes[start + i]) {
                    return false;
                }
            }
            return true;
        }
    }
}
