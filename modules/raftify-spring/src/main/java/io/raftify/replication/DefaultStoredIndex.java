package io.raftify.replication;

import io.raftify.replication.stored.MapIndex;
import io.raftify.replication.stored.RangeMap;

/** Keeps the implementation out of the API. */
final class DefaultStoredIndex<I, K, V> extends MapIndex<I, K, V> implements StoredIndex<I, K, V> {

    DefaultStoredIndex(RangeMap<K, V> map, Class<I> type) {
        super(map, type);
    }
}
