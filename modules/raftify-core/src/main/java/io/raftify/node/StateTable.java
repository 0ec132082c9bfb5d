package io.raftify.node;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A table of {@link StateTables}, sorted by the unsigned bytes of its keys. Arrays are shared, and nobody may modify them. */
public interface StateTable {

    /** The maximum length of a key. The minimum is one byte. */
    int MAX_KEY_BYTES = 500;

    /** The value of the key; null if there is none. */
    byte @Nullable [] get(byte[] key);

    void put(byte[] key, byte[] value);

    void remove(byte[] key);

    /**
     * Reads consecutive rows. Fewer than {@code limit} may be returned to bound memory, so only an empty list marks the end.
     *
     * @param from where to start, of any length; null for the first row in that direction
     */
    List<Map.Entry<byte[], byte[]>> scan(byte @Nullable [] from, boolean inclusive, boolean descending, int limit);
}
