package io.raftify.replication.stored;

import io.raftify.replication.stored.keys.Keys;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The keys that a view covers, from its first to its last. A null bound is open. */
@SuppressWarnings("ArrayRecordComponent")
record Range(
        byte @Nullable [] start,
        boolean startInclusive,
        byte @Nullable [] end,
        boolean endInclusive,
        boolean descending) {

    static final Range ALL = new Range(null, true, null, true, false);

    /** Sorts after the first byte of every key and component. */
    private static final byte[] LAST = {(byte) 0xff};

    /** A bound that follows all positions that start with these whole components. */
    static byte[] endOf(byte[] prefix) {
        return Keys.join(prefix, LAST);
    }

    boolean isAll() {
        return start == null && end == null;
    }

    boolean contains(byte[] key) {
        return !startsAfter(key) && !endsBefore(key);
    }

    boolean startsAfter(byte[] key) {
        return start != null && compare(key, start) < (startInclusive ? 0 : 1);
    }

    boolean endsBefore(byte[] key) {
        return end != null && compare(end, key) < (endInclusive ? 0 : 1);
    }

    private int compare(byte[] one, byte[] other) {
        return descending ? Arrays.compareUnsigned(other, one) : Arrays.compareUnsigned(one, other);
    }

    Range reversed() {
        return new Range(end, endInclusive, start, startInclusive, !descending);
    }

    /** The part of this range from the key on, wherever the key is. */
    Range from(byte[] key, boolean inclusive) {
        return startsAfter(key) ? this : new Range(key, inclusive, end, endInclusive, descending);
    }

    /** The part of this range whose positions start with these whole components. */
    Range withPrefix(byte[] prefix) {
        if (descending) {
            return reversed().withPrefix(prefix).reversed();
        }
        return from(prefix, true).reversed().from(endOf(prefix), true).reversed();
    }

    Range tail(byte[] key, boolean inclusive) {
        checkBound(key, inclusive);
        return from(key, inclusive);
    }

    Range head(byte[] key, boolean inclusive) {
        return reversed().tail(key, inclusive).reversed();
    }

    Range between(byte[] from, boolean fromInclusive, byte[] to, boolean toInclusive) {
        checkBound(from, fromInclusive);
        checkBound(to, toInclusive);
        if (compare(from, to) > 0) {
            throw new IllegalArgumentException("The range is invalid: fromKey comes after toKey.");
        }
        return new Range(from, fromInclusive, to, toInclusive, descending);
    }

    /** An exclusive bound may equal an exclusive bound of this range. */
    void checkBound(byte[] key, boolean inclusive) {
        if (!(inclusive ? this : new Range(start, true, end, true, descending)).contains(key)) {
            throw new IllegalArgumentException("The key is outside the range of this view.");
        }
    }
}
