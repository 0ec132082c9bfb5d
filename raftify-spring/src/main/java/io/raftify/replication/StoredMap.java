package io.raftify.replication;

import java.util.NavigableMap;

/**
 * A sorted map of replicated state that is kept on disk, and so may be larger than the heap.
 *
 * <pre>
 * &#64;ReplicatedState
 * private final StoredMap&lt;Long, Account&gt; accounts = StoredMap.create();
 * </pre>
 *
 * <p>Keys are strings, numbers, characters, booleans, {@code UUID}s, {@code Instant}s, {@code LocalDate}s and enums in their
 * natural order, or records of these, which sort by their components in declaration order with null first. {@code put} throws
 * {@link IllegalArgumentException} for a key of more than 500 encoded bytes. Values must be of an immutable type; a record may have
 * {@code List}, {@code Set} and {@code Map} components if its constructor copies them with {@code copyOf}. Neither keys nor values
 * may be null.
 *
 * <p>Only commands may change the map, and only commands and queries may read it or its views; anything else throws {@link
 * IllegalStateException}. Iterators tolerate changes to the map. {@code size()} and {@code clear()} take constant time, except on
 * a range view. In an object that is not a replicated bean, as in a plain unit test, it is an ordinary map in the heap.
 */
public sealed interface StoredMap<K, V> extends NavigableMap<K, V> permits DefaultStoredMap {

    /** Creates an empty map for a final field marked {@link io.raftify.annotation.ReplicatedState}. */
    static <K, V> StoredMap<K, V> create() {
        return new DefaultStoredMap<>();
    }
}
