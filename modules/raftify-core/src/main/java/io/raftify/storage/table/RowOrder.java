package io.raftify.storage.table;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The numbers of {@link PackedRows} in the order of their keys, which must differ. It sorts by a few bytes at a time, as numbers, and
 * then sorts each range of equal numbers by the next bytes. That reads each key a few times only, and needs no recursion.
 */
final class RowOrder {

    private static final int DIGIT_BYTES = 4;

    /** Enough for a count from 0 to {@link #DIGIT_BYTES}. */
    private static final int COUNT_BITS = 3;

    private static final int ROW_BITS = 24;
    private static final long ROW_MASK = (1L << ROW_BITS) - 1;

    /** A part of the order whose keys begin with at least {@code depth} equal bytes. */
    private record Range(int from, int to, int depth) {}

    private final PackedRows rows;
    private final int[] order;

    /** The rows must not change afterwards. */
    RowOrder(PackedRows rows) {
        this.rows = rows;
        this.order = IntStream.range(0, rows.size()).toArray();
        long[] digits = new long[order.length];
        Deque<Range> unsorted = new ArrayDeque<>();
        if (order.length > 1) {
            unsorted.push(new Range(0, order.length, 0));
        }
        while (!unsorted.isEmpty()) {
            sort(unsorted.pop(), digits, unsorted);
        }
    }

    private void sort(Range range, long[] digits, Deque<Range> unsorted) {
        int depth = commonBytes(range);
        for (int i = range.from(); i < range.to(); i++) {
            digits[i] = (digitOf(order[i], depth) << ROW_BITS) | order[i];
        }
        Arrays.sort(digits, range.from(), range.to());
        int firstEqual = range.from();
        for (int i = range.from(); i < range.to(); i++) {
            order[i] = (int) (digits[i] & ROW_MASK);
            if (i + 1 == range.to() || digits[i + 1] >>> ROW_BITS != digits[i] >>> ROW_BITS) {
                if (i > firstEqual) {
                    unsorted.push(new Range(firstEqual, i + 1, depth + DIGIT_BYTES));
                }
                firstEqual = i + 1;
            }
        }
    }

    /** The number of bytes with which all keys of the range begin. */
    private int commonBytes(Range range) {
        int first = order[range.from()];
        byte[] chunk = rows.chunkOf(first);
        int start = rows.keyAt(first) + range.depth();
        int length = rows.keyLength(first) - range.depth();
        for (int i = range.from() + 1; i < range.to() && length > 0; i++) {
            int row = order[i];
            int from = rows.keyAt(row) + range.depth();
            int to = rows.keyAt(row) + rows.keyLength(row);
            int difference = Arrays.mismatch(chunk, start, start + length, rows.chunkOf(row), from, to);
            length = difference < 0 ? length : difference;
        }
        return range.depth() + length;
    }

    /** The next bytes of a key, padded with zeros, and then how many of them the key has. So a key precedes its extensions. */
    private long digitOf(int row, int depth) {
        byte[] chunk = rows.chunkOf(row);
        int from = rows.keyAt(row) + depth;
        int count = Math.min(DIGIT_BYTES, rows.keyLength(row) - depth);
        long digit = 0;
        for (int i = 0; i < DIGIT_BYTES; i++) {
            digit = (digit << Byte.SIZE) | (i < count ? Byte.toUnsignedLong(chunk[from + i]) : 0);
        }
        return (digit << COUNT_BITS) | count;
    }

    /** The rows from a key on, including that key. */
    Rows rows(byte[] start, boolean descending) {
        int low = 0;
        int high = order.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            int comparison = rows.compare(order[middle], start);
            if (comparison < 0 || (comparison == 0 && descending)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        int first = descending ? low - 1 : low;
        return new Rows(new Rows.Source() {
            private int place = first;

            @Override
            public @Nullable Row next() {
                if (place < 0 || place == order.length) {
                    return null;
                }
                int row = order[place];
                place += descending ? -1 : 1;
                return new Row(rows.key(row), rows.value(row));
            }
        });
    }
}
