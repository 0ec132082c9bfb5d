package io.raftify.replication.stored;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Where a map and all its views keep their entries, by {@linkplain Keys encoded key}. */
interface Entries {

    /** An entry whose parts are deserialized on demand. */
    interface Row {

        byte[] position();

        Object key();

        Object value();
    }

    /** The class of the keys; null if it is unknown, because there has never been one. */
    @Nullable Class<?> keyClass();

    @Nullable Row get(byte[] position);

    /** Returns the previous value. */
    @Nullable Object put(byte[] position, Object key, Object value);

    /** Returns the previous value. */
    @Nullable Object remove(byte[] position);

    void clear();

    long size();

    /** See {@link io.raftify.node.StateTable#scan}. */
    List<Row> scan(byte @Nullable [] from, boolean inclusive, boolean descending, int limit);

    /** Changes whenever an entry does. */
    long version();
}
