package io.raftify.replication.stored;

import java.util.AbstractSet;
import java.util.Comparator;
import java.util.Iterator;
import java.util.NavigableSet;
import java.util.SortedSet;
import java.util.Spliterator;
import org.jspecify.annotations.Nullable;

/** The keys of a {@link RangeMap}. No value is deserialized to read them. */
final class KeyView<K> extends AbstractSet<K> implements NavigableSet<K> {

    private final RangeMap<K, ?> map;

    KeyView(RangeMap<K, ?> map) {
        this.map = map;
    }

    @Override
    public Cursor<K> iterator() {
        return map.cursor(map::key);
    }

    @Override
    public Spliterator<K> spliterator() {
        return iterator().spliterator(Spliterator.DISTINCT, comparator());
    }

    @Override
    public Object[] toArray() {
        return iterator().toList().toArray();
    }

    @Override
    public <T> T[] toArray(T[] target) {
        return iterator().toList().toArray(target);
    }

    @Override
    public int size() {
        return map.size();
    }

    @Override
    public boolean isEmpty() {
        return map.isEmpty();
    }

    @Override
    public void clear() {
        map.clear();
    }

    @Override
    public boolean contains(@Nullable Object key) {
        return map.containsKey(key);
    }

    @Override
    public boolean remove(@Nullable Object key) {
        // Not by the previous value, which is null if its constructor rejects it.
        boolean present = map.containsKey(key);
        map.remove(key);
        return present;
    }

    @Override
    public @Nullable Comparator<? super K> comparator() {
        return map.comparator();
    }

    @Override
    public K first() {
        return map.firstKey();
    }

    @Override
    public K last() {
        return map.lastKey();
    }

    @Override
    public @Nullable K lower(K key) {
        return map.lowerKey(key);
    }

    @Override
    public @Nullable K floor(K key) {
        return map.floorKey(key);
    }

    @Override
    public @Nullable K ceiling(K key) {
        return map.ceilingKey(key);
    }

    @Override
    public @Nullable K higher(K key) {
        return map.higherKey(key);
    }

    @Override
    public @Nullable K pollFirst() {
        return take(iterator());
    }

    @Override
    public @Nullable K pollLast() {
        return take(descendingIterator());
    }

    @Override
    public NavigableSet<K> descendingSet() {
        return map.descendingKeySet();
    }

    @Override
    public Iterator<K> descendingIterator() {
        return descendingSet().iterator();
    }

    @Override
    public NavigableSet<K> subSet(K from, boolean fromInclusive, K to, boolean toInclusive) {
        return map.subMap(from, fromInclusive, to, toInclusive).navigableKeySet();
    }

    @Override
    public SortedSet<K> subSet(K from, K to) {
        return subSet(from, true, to, false);
    }

    @Override
    public NavigableSet<K> headSet(K to, boolean inclusive) {
        return map.headMap(to, inclusive).navigableKeySet();
    }

    @Override
    public SortedSet<K> headSet(K to) {
        return headSet(to, false);
    }

    @Override
    public NavigableSet<K> tailSet(K from, boolean inclusive) {
        return map.tailMap(from, inclusive).navigableKeySet();
    }

    @Override
    public SortedSet<K> tailSet(K from) {
        return tailSet(from, true);
    }

    private @Nullable K take(Iterator<K> keys) {
        if (!keys.hasNext()) {
            return null;
        }
        K key = keys.next();
        keys.remove();
        return key;
    }
}
