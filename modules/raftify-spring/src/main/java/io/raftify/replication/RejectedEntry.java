package io.raftify.replication;

import org.jspecify.annotations.Nullable;

/**
 * An entry of a {@link StoredMap} that cannot be read, because a constructor of its key or value rejects what is stored.
 *
 * @param id what {@link StoredMap#removeRejected} takes; the same on every member
 * @param key null if a constructor rejects the key itself
 * @param keyJson the stored key, for display or repair
 * @param valueJson the stored value, for display or repair
 * @since 0.1.0
 */
public record RejectedEntry<K>(String id, @Nullable K key, String keyJson, String valueJson) {}
