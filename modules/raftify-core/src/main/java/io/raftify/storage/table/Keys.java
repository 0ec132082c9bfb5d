package io.raftify.storage.table;

import io.raftify.node.StateTable;
import java.util.Arrays;
import java.util.Comparator;

/** All tables share one key space. A row's key starts with its table's ID: a length of 1 to 8, then that many bytes. */
final class Keys {

    static final Comparator<byte[]> ORDER = Arrays::compareUnsigned;

    /** Below every row. */
    static final byte[] MIN = {0};

    /** Above every row. */
    static final byte[] MAX = {(byte) 0xFF};

    static final int MAX_BYTES = 1 + Long.BYTES + StateTable.MAX_KEY_BYTES;

    private Keys() {}

    /** Below the rows of this table, and above those of lower IDs. */
    static byte[] prefix(long table) {
        int length = Math.max(1, Long.BYTES - Long.numberOfLeadingZeros(table) / Byte.SIZE);
        byte[] prefix = new byte[1 + length];
        prefix[0] = (byte) length;
        for (int i = 0; i < length; i++) {
            prefix[length - i] = (byte) (table >>> (Byte.SIZE * i));
        }
        return prefix;
    }

    /** The ID in a row's key; -1 if it is malformed. */
    static long table(byte[] key) {
        int length = key[0];
        if (length < 1 || length > Long.BYTES || key.length < length + 2) {
            return -1;
        }
        long table = 0;
        for (int i = 1; i <= length; i++) {
            table = (table << Byte.SIZE) | Byte.toUnsignedLong(key[i]);
        }
        return table;
    }

    /**
     * Eight bytes of a key, padded with zeros. If two keys are equal before that offset and their abbreviations differ, those have the
     * order of the keys, as unsigned numbers.
     */
    static long abbreviate(byte[] key, int from) {
        long abbreviation = 0;
        for (int at = from; at < from + Long.BYTES; at++) {
            abbreviation = (abbreviation << Byte.SIZE) | (at < key.length ? Byte.toUnsignedLong(key[at]) : 0);
        }
        return abbreviation;
    }

    /** Keys are cut off one byte after the maximum length, which keeps their order relative to all stored keys. */
    static byte[] join(byte[] prefix, byte[] key) {
        byte[] joined = Arrays.copyOf(prefix, prefix.length + Math.min(key.length, StateTable.MAX_KEY_BYTES + 1));
        System.arraycopy(key, 0, joined, prefix.length, joined.length - prefix.length);
        return joined;
    }

    static byte[] successor(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    static boolean isBelow(byte[] key, byte[] other) {
        return Arrays.compareUnsigned(key, other) < 0;
    }
}
