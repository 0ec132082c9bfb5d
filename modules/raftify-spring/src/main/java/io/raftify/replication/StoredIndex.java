package io.raftify.replication;

import java.util.Map;
import java.util.stream.Stream;

/**
 * Finds the entries of a {@link StoredMap} by some of their components. The library keeps it up to date, and builds it for the
 * entries that exist.
 *
 * <pre>
 * record Order(String buyer, Instant placed, long cents) {}
 * record ByBuyer(String buyer) {}
 *
 * &#64;ReplicatedState
 * private final StoredMap&lt;Long, Order&gt; orders = StoredMap.create();
 * private final StoredIndex&lt;ByBuyer, Long, Order&gt; byBuyer = orders.index(ByBuyer.class);
 * </pre>
 *
 * <p>Entries sort by their index key, as record keys of a map do, and then by their map key. A null component is an ordinary value
 * that sorts first. Any number of entries may have the same index key, which may have any length.
 *
 * <p>The streams are lazy, and must be consumed within the command or query; anything else throws {@link IllegalStateException}. They
 * see the running command's writes. An entry that the command moves ahead of a stream is visited again.
 *
 * <p>A lookup reads the index once, and the map once for each entry that it returns. An insert or a removal writes one row to each index,
 * and a change of an entry's index key writes two. A row holds the index key and the map key.
 *
 * <p>If the map's value and its key both have a component of some name, the value's counts. An index may declare a
 * {@code long} as a {@code Long}, to start a range from null. It declares an {@code Optional<String>} as a
 * {@code String}, which is null if that is empty. A write that leaves an index key unchanged does not write to that
 * index.
 *
 * <p>A member builds the index again when you change its components or an enum in them, and when the map is rewritten.
 * A build without the index deletes it.
 *
 * @param <I> the record of the indexed components
 * @param <K> the map's keys
 * @param <V> the map's values
 * @since 0.1.0
 */
public sealed interface StoredIndex<I, K, V> permits DefaultStoredIndex {

    /** The entries whose index key equals the given one in every component, in the order of their map keys. */
    Stream<Map.Entry<K, V>> get(I indexKey);

    /**
     * The entries whose index key starts with the given components, in ascending order.
     *
     * @param prefix the first components of the index key, as for {@link StoredMap#withPrefix}
     * @throws IllegalArgumentException if the prefix does not match the type of the index key
     * @since 0.1.0
     */
    default Stream<Map.Entry<K, V>> withPrefix(Object prefix) {
        return ((DefaultStoredIndex<I, K, V>) this).prefixStream(prefix, false);
    }

    /**
     * The entries of {@link #withPrefix}, in descending order.
     *
     * @throws IllegalArgumentException if the prefix does not match the type of the index key
     * @since 0.1.0
     */
    default Stream<Map.Entry<K, V>> descendingWithPrefix(Object prefix) {
        return ((DefaultStoredIndex<I, K, V>) this).prefixStream(prefix, true);
    }

    /** The entries with this index key or a greater one, in ascending order. */
    Stream<Map.Entry<K, V>> from(I indexKey);

    /** The entries that follow the given one, which need not exist, in ascending order. Continues after the last entry of a page. */
    Stream<Map.Entry<K, V>> after(I indexKey, K mapKey);

    /**
     * The entries from one index key, inclusive, to another, exclusive, in ascending order.
     *
     * @throws IllegalArgumentException if {@code from} is greater than {@code to}
     */
    Stream<Map.Entry<K, V>> between(I from, I to);

    /** All entries in ascending order. */
    Stream<Map.Entry<K, V>> ascending();

    /** All entries in descending order. */
    Stream<Map.Entry<K, V>> descending();

    /** The entries with this index key or a lesser one, in descending order. */
    Stream<Map.Entry<K, V>> descendingFrom(I indexKey);

    /** The entries that precede the given one, which need not exist, in descending order. */
    Stream<Map.Entry<K, V>> before(I indexKey, K mapKey);
}
