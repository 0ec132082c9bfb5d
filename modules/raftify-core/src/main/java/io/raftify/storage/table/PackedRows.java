package io.raftify.storage.table;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Numbered rows in a few large arrays, which leaves the garbage collector nothing to trace.
 *
 * <p>A command may call it with little stack left. So each change makes all of its calls before it alters what a reader sees.
 */
final class PackedRows {

    /** The largest size of a key and its value together. */
    static final int MAX_ROW_BYTES = 8 << 10;

    private static final int MIN_CHUNK_BYTES = 512;
    private static final int MAX_CHUNK_BYTES = 256 << 10;

    // The fields of a row in the array of places.
    private static final int CHUNK = 0;
    private static final int OFFSET = 1;
    private static final int KEY_LENGTH = 2;
    private static final int VALUE_LENGTH = 3;
    private static final int FIELDS = 4;

    /** The value length of a deletion. */
    private static final int DELETION = -1;

    private final List<byte[]> chunks = new ArrayList<>();
    private int[] places = new int[0];
    private int size;

    /** The first unused byte of the last chunk. */
    private int end;

    private long usedBytes;
    private long wastedBytes;

    int size() {
        return size;
    }

    /** The size of all keys and values, including those that were replaced. */
    long usedBytes() {
        return usedBytes;
    }

    /** The size of the keys and values that were replaced. */
    long wastedBytes() {
        return wastedBytes;
    }

    /** Returns the number of the new row. */
    int add(byte[] key, byte[] value) {
        if (places.length == size * FIELDS) {
            places = Arrays.copyOf(places, Math.max(FIELDS, 2 * places.length));
        }
        append(size, key, value);
        return size++;
    }

    /** Takes the key of that row. */
    void replace(int row, byte[] key, byte[] value) {
        int before = Math.max(0, places[row * FIELDS + VALUE_LENGTH]);
        if (value.length > before) {
            append(row, key, value);
            wastedBytes += key.length + before;
        } else {
            int length = lengthOf(value);
            System.arraycopy(value, 0, chunkOf(row), keyAt(row) + key.length, value.length);
            places[row * FIELDS + VALUE_LENGTH] = length;
            wastedBytes += before - value.length;
        }
    }

    private void append(int row, byte[] key, byte[] value) {
        int bytes = key.length + value.length;
        if (chunks.isEmpty() || bytes > chunks.getLast().length - end) {
            chunks.add(new byte[Math.clamp(usedBytes + bytes, MIN_CHUNK_BYTES, MAX_CHUNK_BYTES)]);
            end = 0;
        }
        int chunk = chunks.size() - 1;
        int length = lengthOf(value);
        System.arraycopy(key, 0, chunks.get(chunk), end, key.length);
        System.arraycopy(value, 0, chunks.get(chunk), end + key.length, value.length);
        places[row * FIELDS + CHUNK] = chunk;
        places[row * FIELDS + OFFSET] = end;
        places[row * FIELDS + KEY_LENGTH] = key.length;
        places[row * FIELDS + VALUE_LENGTH] = length;
        end += bytes;
        usedBytes += bytes;
    }

    @SuppressWarnings("ReferenceEquality")
    private static int lengthOf(byte[] value) {
        return value == Row.DELETED ? DELETION : value.length;
    }

    /** The array that holds the row's key, from {@link #keyAt} on. */
    byte[] chunkOf(int row) {
        return chunks.get(places[row * FIELDS + CHUNK]);
    }

    int keyAt(int row) {
        return places[row * FIELDS + OFFSET];
    }

    int keyLength(int row) {
        return places[row * FIELDS + KEY_LENGTH];
    }

    /** Compares the row's key with another. */
    int compare(int row, byte[] key) {
        return Arrays.compareUnsigned(chunkOf(row), keyAt(row), keyAt(row) + keyLength(row), key, 0, key.length);
    }

    byte[] key(int row) {
        return Arrays.copyOfRange(chunkOf(row), keyAt(row), keyAt(row) + keyLength(row));
    }

    /** {@link Row#DELETED} for a deletion. */
    byte[] value(int row) {
        int from = keyAt(row) + keyLength(row);
        int length = places[row * FIELDS + VALUE_LENGTH];
        return length == DELETION ? Row.DELETED : Arrays.copyOfRange(chunkOf(row), from, from + length);
    }
}
