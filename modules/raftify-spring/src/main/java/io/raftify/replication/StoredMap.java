package io.raftify.replication;

import io.raftify.replication.stored.RejectedRows;
import java.util.NavigableMap;
import java.util.stream.Stream;

/**
 * A sorted map of replicated state that is kept on disk, and so may be larger than the heap.
 *
 * <pre>
 * &#64;ReplicatedState
 * private final StoredMap&lt;Long, Account&gt; accounts = StoredMap.create();
 * </pre>
 *
 * <p>Keys are strings, numbers, characters, booleans, {@code UUID}s, enums and the comparable {@code java.time} types in their natural
 * order, or records and immutable classes of these, which sort by the parameters of their constructor with null first. {@code put} throws
 * {@link IllegalArgumentException} for a key of more than 500 encoded bytes. Values must be of an immutable type, which includes final
 * classes with final fields. They may hold {@code byte[]}, which every read and write copies. A class may have {@code List}, {@code Set}
 * and {@code Map} fields, which are read unmodifiable; a record must copy them with {@code copyOf}. Neither keys nor values
 * may be null.
 *
 * <p>Only commands may change the map, and only commands and queries may read it or its views; anything else throws {@link
 * IllegalStateException}. Iterators tolerate changes to the map. {@code size()} and {@code clear()} take constant time, except on
 * a range view. In an object that is not a replicated bean, as in a plain unit test, it is an ordinary map in the heap.
 *
 * <p>A command may write 32 MiB to all stored maps together, by an estimate of the heap that its writes need:
 *
 * <ul>
 *   <li>Each {@code put} and each removal counts 256 bytes, plus the new value, the previous value, and twice the part
 *       of the key beyond 128 bytes. {@code clear()} counts 256 bytes on a whole map, and removes each entry of a
 *       range.
 *   <li>A value that is a record counts the estimated size of the widest such record in the application's stored maps.
 *       A record in a collection counts the size of the widest such record, and at least 72 bytes. The member on which
 *       the command is called writes both sizes into the log entry, so that all members count alike.
 *   <li>Any other element of a collection counts 72 bytes, and a text counts its length in UTF-8 beyond 72 bytes.
 *   <li>The limit leaves room for one index per map. Each further index on any map adds 50% to the count of every
 *       write, for at most 64 KiB of a value. Timers do not count.
 * </ul>
 *
 * <p>Small writes have an extra allowance, which is half of what the smallest heap among the members has beyond 128
 * MiB. It pays only for the fixed 256 bytes of each write, and for the first part of each value: the size of the widest
 * record, plus 256 bytes.
 *
 * <p>So a command may write 300,000 tiny records with heaps of 256 MiB, and the maximum of 1,000,000 with 768 MiB.
 * Allow more heap if values have 500 KB or more, because the G1 collector can need twice their size. A command beyond
 * the limit is rolled back. With {@code atomic = false}, that holds only if it uses nothing but stored maps and
 * immutable values, and if raftify can follow its code.
 *
 * <p>As keys, times sort as their {@code compareTo} does. A {@code ZonedDateTime} with a region, such as {@code Europe/Berlin}, sorts
 * slightly differently, because members may have different time zone data. Such keys sort by their instant first. Among keys of the same
 * instant, those with a fixed offset come first. The others follow in the order of their regions' IDs.
 *
 * <p>A {@code Map} inside a value needs keys that are strings, numbers, characters, booleans, UUIDs, enums, {@code java.time} values other
 * than {@code OffsetTime}, or of the types {@code Locale}, {@code Currency} or {@code URI}. A Kotlin value class that wraps such a type
 * works too.
 *
 * <p>{@code remove(key, value)}, {@code replace(key, old, new)} and {@code containsValue} compare arrays, and classes without
 * {@code equals}, by their content. A record's own {@code equals} compares arrays by identity, so two reads of such a record are not equal.
 *
 * <p>An immutable class needs a no-argument constructor, or one whose parameters are named like its fields. As a key or
 * an index key, it needs one constructor that takes every field, and an {@code equals} method that compares every field
 * exactly. The order of its fields and its {@code compareTo} are ignored.
 *
 * <p>With the Immutables library, declare the generated class and set {@code jdkOnly = true} in its style, because
 * Guava's collections are not supported. A type with two or more default or derived attributes gets a transient helper
 * field, so the start refuses it in a stored map or a heap field. Keep such values in a record.
 *
 * <p>A member reads the whole map when it first starts a build with another key or value type. That includes a change between a record
 * and an immutable class. It does the same after an edit of their constructors or of code that those use, and with another minor
 * release of Jackson.
 *
 * <p>A command beyond the limit of its writes fails with an {@code IllegalStateException}, even if it catches that exception.
 */
public sealed interface StoredMap<K, V> extends NavigableMap<K, V> permits DefaultStoredMap {

    /** Creates an empty map for a final field marked {@link io.raftify.annotation.ReplicatedState}. */
    static <K, V> StoredMap<K, V> create() {
        return new DefaultStoredMap<>();
    }

    /**
     * Returns a view of the entries whose key starts with the given components. Like a view from {@link #subMap}, it reads and
     * changes this map, and throws {@link IllegalArgumentException} for a new key or a bound outside its range. It decodes no other entries.
     *
     * <pre>
     * record LineId(long order, int position) {}
     * record OfOrder(long order) {}
     *
     * lines.withPrefix(new OfOrder(7)).clear();
     * </pre>
     *
     * <p>A primitive matches its wrapper. A null component matches only null, and a text matches only the whole text.
     * The key's constructor does not run. If it normalizes a component, such as a text to lower case, the prefix must do the same.
     *
     * @param prefix a record or immutable class with one or more components, which have the names, types and order of the key's first ones
     * @throws IllegalArgumentException if the prefix does not match the key's type. In a plain unit test, and while its bean is being
     *     created, a map learns that type from its keys. If it has never held one, a later use of the view throws instead.
     * @since 0.1.0
     */
    default NavigableMap<K, V> withPrefix(Object prefix) {
        return ((DefaultStoredMap<K, V>) this).prefixView(prefix);
    }

    /**
     * Declares an index. Call it while the bean is being created, and keep the result in a field that is not marked {@code
     * ReplicatedState}. The start fails unless each component of the record has the name and type of a component of this map's values,
     * or else of its keys. A component named {@code value} stands for a value that is not a record.
     *
     * @param type a record or immutable class whose components could be in a key, and whose constructor keeps them unchanged
     * @throws IllegalArgumentException if the class is not such a record
     * @throws IllegalStateException if the application has started without this index
     * @since 0.1.0
     */
    default <I> StoredIndex<I, K, V> index(Class<I> type) {
        return new DefaultStoredIndex<>((DefaultStoredMap<K, V>) this, type);
    }

    /**
     * Scans the map for entries that cannot be read, because a constructor of the key or value has come to reject what is stored. Reading
     * such an entry throws {@link IllegalStateException}. The methods {@code put} and {@code remove} replace it, and return
     * null as its previous value. {@code size()} and {@code containsKey} count such entries too.
     *
     * @return a lazy stream in key order; the map may change while it is consumed
     * @since 0.1.0
     */
    @SuppressWarnings("unchecked")
    default Stream<RejectedEntry<K>> rejectedEntries() {
        return RejectedRows.in((DefaultStoredMap<K, V>) this)
                .map(row -> new RejectedEntry<>(row.id(), (K) row.key(), row.keyJson(), row.valueJson()));
    }

    /**
     * Removes a rejected entry, also if a constructor rejects its key.
     *
     * @param id see {@link RejectedEntry#id()}
     * @return false if the map has no such entry, or can read it
     * @since 0.1.0
     */
    default boolean removeRejected(String id) {
        return RejectedRows.remove((DefaultStoredMap<K, V>) this, id);
    }
}
