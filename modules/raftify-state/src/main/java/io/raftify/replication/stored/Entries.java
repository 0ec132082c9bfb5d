package io.raftify.replication.stored;

import io.raftify.replication.stored.keys.Keys;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Where a map and all its views keep their entries, by {@linkplain Keys encoded key}. */
interface Entries extends SortedRows {

    /** An entry whose parts are deserialized on demand. */
    interface Row {

        byte[] position();

        Object key();

        Object value();

        /** Null unless a constructor rejects the stored key or value. */
        default RejectedRows.@Nullable Description rejection() {
            return null;
        }
    }

    /** The class of the keys; null if it is unknown, because there has never been one. */
    @Nullable Class<?> keyClass();

    /**
     * The bytes with which the keys that have the prefix start.
     *
     * @param key gives the type of the keys, if there has never been one
     * @throws IllegalArgumentException if the prefix does not match the type of the keys
     */
    byte[] encodePrefix(Object prefix, @Nullable Object key);

    @Nullable Row get(byte[] position);

    /** Returns the previous value. */
    @Nullable Object put(byte[] position, Object key, Object value);

    /** Returns the previous value. */
    @Nullable Object remove(byte[] position);

    /** Removes an entry, without any effect of its value on the command. */
    default void discard(byte[] position) {
        remove(position);
    }

    void clear();

    long size();

    /** Adds an index, unless the map has it. */
    void declareIndex(Class<?> type);

    /** The records of the declared indexes. */
    Set<Class<?>> indexTypes();

    /** The entries in the order of a declared index, with their {@linkplain MapIndex positions in it}. */
    SortedRows index(Class<?> type);
}
