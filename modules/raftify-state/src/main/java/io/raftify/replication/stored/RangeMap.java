package io.raftify.replication.stored;

import io.raftify.replication.encoding.exact.ConvertedValues;
import io.raftify.replication.stored.keys.Keys;
import io.raftify.replication.stored.keys.ValueClasses;
import java.time.ZonedDateTime;
import java.util.AbstractMap;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** A stored map, or a view of one. It starts in the heap; {@link StoredMaps#bind} moves it and its views to a table. */
public class RangeMap<K, V> extends AbstractMap<K, V> implements NavigableMap<K, V> {

    private final AtomicReference<Entries> shared;
    private final Range bounds;

    /** Narrows the bounds of a view that was created before the type of the keys was known. Each use checks and encodes it. */
    private final @Nullable Object prefix;

    protected RangeMap() {
        this(new AtomicReference<>(new HeapEntries()), Range.ALL, null);
    }

    private RangeMap(AtomicReference<Entries> shared, Range bounds, @Nullable Object prefix) {
        this.shared = shared;
        this.bounds = bounds;
        this.prefix = prefix;
    }

    /** Whether the object is a stored map, or any view or index of one. */
    public static boolean isView(@Nullable Object object) {
        return object instanceof RangeMap<?, ?>
                || object instanceof MapIndex<?, ?, ?>
                || object instanceof KeyView<?>
                || object instanceof EntryView<?, ?>
                || object instanceof ValueView<?>;
    }

    boolean canBind() {
        return isWholeMap() && !bounds.descending() && entries() instanceof HeapEntries;
    }

    /** @throws UnfitMapException if an index does not match the map's types */
    void bind(TableEntries entries) {
        entries.useIndexes(indexTypes());
        shared.set(entries);
    }

    /**
     * The records of the map's indexes.
     *
     * @since 0.1.0
     */
    public Set<Class<?>> indexTypes() {
        return entries().indexTypes();
    }

    Entries entries() {
        return Objects.requireNonNull(shared.get());
    }

    /**
     * A view of the whole map's entries whose key starts with the components of the prefix.
     *
     * @since 0.1.0
     */
    public NavigableMap<K, V> prefixView(Object prefix) {
        Objects.requireNonNull(prefix, "The prefix is null. Pass a record with null components.");
        return entries().keyClass() == null
                ? new RangeMap<>(shared, Range.ALL, prefix)
                : new RangeMap<>(shared, Range.ALL.withPrefix(entries().encodePrefix(prefix, null)), null);
    }

    private boolean isWholeMap() {
        return prefix == null && bounds.isAll();
    }

    private Range range() {
        return rangeFor(null);
    }

    /** The range against which a key is checked, which may be the first one that the map sees. */
    private Range rangeFor(@Nullable Object key) {
        return prefix == null ? bounds : bounds.withPrefix(entries().encodePrefix(prefix, key));
    }

    <T> Cursor<T> cursor(Function<Entries.Row, T> mapper) {
        return new Cursor<>(entries(), range(), mapper);
    }

    @SuppressWarnings("unchecked")
    K key(Entries.Row row) {
        return (K) row.key();
    }

    @SuppressWarnings("unchecked")
    V value(Entries.Row row) {
        return (V) row.value();
    }

    Entry<K, V> entry(Entries.Row row) {
        return Map.entry(key(row), value(row));
    }

    private boolean isKey(Object candidate) {
        Class<?> keyClass = entries().keyClass();
        return keyClass != null && keyClass.isInstance(candidate);
    }

    /** Null if this view cannot hold the key. */
    private byte @Nullable [] position(@Nullable Object key) {
        byte[] position = key != null && isKey(key) ? Keys.encode(key) : null;
        return position != null && range().contains(position) ? position : null;
    }

    private Entries.@Nullable Row row(@Nullable Object key) {
        byte[] position = position(key);
        return position == null ? null : entries().get(position);
    }

    @Override
    public @Nullable V get(@Nullable Object key) {
        Entries.Row row = row(key);
        return row == null ? null : value(row);
    }

    @Override
    @SuppressWarnings("unchecked")
    public @Nullable V put(K key, V value) {
        Objects.requireNonNull(value, "A StoredMap has no null values. Remove the key instead.");
        byte[] position = Keys.encodeBounded(key);
        Class<?> keyClass = entries().keyClass();
        if (keyClass != null && !keyClass.isInstance(key)) {
            throw new ClassCastException(
                    key.getClass().getName() + " is not the map's key type, " + keyClass.getName() + ".");
        }
        rangeFor(key).checkBound(position, true);
        return (V) entries().put(position, key, value);
    }

    @Override
    @SuppressWarnings("unchecked")
    public @Nullable V remove(@Nullable Object key) {
        byte[] position = position(key);
        return position == null ? null : (V) entries().remove(position);
    }

    /**
     * Removes an entry without deserializing its value. So the command has the same effect in a build whose constructor rejects that value.
     * The value does not count toward the limit of the command, so the caller must bound the sizes that it discards.
     *
     * @since 0.1.0
     */
    public void discard(Object key) {
        byte[] position = position(key);
        if (position != null) {
            entries().discard(position);
        }
    }

    @Override
    public boolean remove(@Nullable Object key, @Nullable Object value) {
        boolean found = holds(key, value);
        if (found) {
            remove(key);
        }
        return found;
    }

    @Override
    public boolean replace(K key, V oldValue, V newValue) {
        boolean found = holds(key, oldValue);
        if (found) {
            put(key, newValue);
        }
        return found;
    }

    private boolean holds(@Nullable Object key, @Nullable Object value) {
        V stored = get(key);
        return stored != null && (stored.equals(value) || ValueCopies.hasSameContent(value, stored));
    }

    @Override
    public boolean containsValue(@Nullable Object value) {
        return values().contains(value);
    }

    /** The default would report a rejected write as a concurrent modification. */
    @Override
    public void replaceAll(BiFunction<? super K, ? super V, ? extends V> function) {
        forEach((key, value) -> put(key, function.apply(key, value)));
    }

    @Override
    public void clear() {
        if (isWholeMap()) {
            entries().clear();
        } else {
            cursor(Entries.Row::position).forEachRemaining(entries()::remove);
        }
    }

    @Override
    public int size() {
        long size = isWholeMap()
                ? entries().size()
                : StreamSupport.stream(cursor(row -> row).spliterator(0, null), false)
                        .count();
        return (int) Math.min(Integer.MAX_VALUE, size);
    }

    @Override
    public boolean isEmpty() {
        return isWholeMap() ? entries().size() == 0 : !cursor(row -> row).hasNext();
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
        return row(key) != null;
    }

    /** Null for the natural order, so that a {@code TreeMap} copy can be heap state: a snapshot cannot hold a comparator. */
    @Override
    public @Nullable Comparator<? super K> comparator() {
        Class<?> keyClass = entries().keyClass();
        Comparator<Object> ascending = keyClass == null
                        || keyClass == ZonedDateTime.class
                        || ValueClasses.isComposite(keyClass)
                        || ConvertedValues.hasConverter(keyClass)
                ? Keys.ORDER
                : null;
        return bounds.descending() ? Collections.reverseOrder(ascending) : ascending;
    }

    @Override
    public @Nullable Entry<K, V> lowerEntry(K key) {
        return first(upTo(key, false), this::entry);
    }

    @Override
    public @Nullable K lowerKey(K key) {
        return first(upTo(key, false), this::key);
    }

    @Override
    public @Nullable Entry<K, V> floorEntry(K key) {
        return first(upTo(key, true), this::entry);
    }

    @Override
    public @Nullable K floorKey(K key) {
        return first(upTo(key, true), this::key);
    }

    @Override
    public @Nullable Entry<K, V> ceilingEntry(K key) {
        return first(from(key, true), this::entry);
    }

    @Override
    public @Nullable K ceilingKey(K key) {
        return first(from(key, true), this::key);
    }

    @Override
    public @Nullable Entry<K, V> higherEntry(K key) {
        return first(from(key, false), this::entry);
    }

    @Override
    public @Nullable K higherKey(K key) {
        return first(from(key, false), this::key);
    }

    @Override
    public @Nullable Entry<K, V> firstEntry() {
        return first(range(), this::entry);
    }

    @Override
    public @Nullable Entry<K, V> lastEntry() {
        return first(range().reversed(), this::entry);
    }

    @Override
    public K firstKey() {
        return cursor(this::key).next();
    }

    @Override
    public K lastKey() {
        return descendingMap().firstKey();
    }

    @Override
    public @Nullable Entry<K, V> pollFirstEntry() {
        return first(range(), this::take);
    }

    @Override
    public @Nullable Entry<K, V> pollLastEntry() {
        return first(range().reversed(), this::take);
    }

    @Override
    public NavigableMap<K, V> descendingMap() {
        return new RangeMap<>(shared, bounds.reversed(), prefix);
    }

    @Override
    public NavigableMap<K, V> subMap(K from, boolean fromInclusive, K to, boolean toInclusive) {
        return new RangeMap<>(
                shared, rangeFor(from).between(Keys.encode(from), fromInclusive, Keys.encode(to), toInclusive), null);
    }

    @Override
    public SortedMap<K, V> subMap(K from, K to) {
        return subMap(from, true, to, false);
    }

    @Override
    public NavigableMap<K, V> headMap(K to, boolean inclusive) {
        return new RangeMap<>(shared, rangeFor(to).head(Keys.encode(to), inclusive), null);
    }

    @Override
    public SortedMap<K, V> headMap(K to) {
        return headMap(to, false);
    }

    @Override
    public NavigableMap<K, V> tailMap(K from, boolean inclusive) {
        return new RangeMap<>(shared, rangeFor(from).tail(Keys.encode(from), inclusive), null);
    }

    @Override
    public SortedMap<K, V> tailMap(K from) {
        return tailMap(from, true);
    }

    @Override
    public Set<K> keySet() {
        return navigableKeySet();
    }

    @Override
    public NavigableSet<K> navigableKeySet() {
        return new KeyView<>(this);
    }

    @Override
    public NavigableSet<K> descendingKeySet() {
        return descendingMap().navigableKeySet();
    }

    @Override
    public Collection<V> values() {
        return new ValueView<>(this);
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
        return new EntryView<>(this);
    }

    private Range from(K key, boolean inclusive) {
        return range().from(Keys.encode(key), inclusive);
    }

    private Range upTo(K key, boolean inclusive) {
        return range().reversed().from(Keys.encode(key), inclusive);
    }

    private <T> @Nullable T first(Range within, Function<Entries.Row, T> mapper) {
        Cursor<T> cursor = new Cursor<>(entries(), within, mapper);
        return cursor.hasNext() ? cursor.next() : null;
    }

    private Entry<K, V> take(Entries.Row row) {
        Entry<K, V> entry = entry(row);
        entries().remove(row.position());
        return entry;
    }
}
