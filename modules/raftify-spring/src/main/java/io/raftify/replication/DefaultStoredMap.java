package io.raftify.replication;

import io.raftify.replication.stored.RangeMap;

/** Keeps the implementation out of the API. */
final class DefaultStoredMap<K, V> extends RangeMap<K, V> implements StoredMap<K, V> {}
