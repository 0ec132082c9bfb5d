package io.raftify.replication.stored;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Map;
import java.util.Spliterator;
import org.jspecify.annotations.Nullable;

/** The entries of a {@link RangeMap}. {@code setValue} writes through to the map. */
final class EntryView<K, V> extends AbstractSet<Map.Entry<K, V>> {

    private final RangeMap<K, V> map;

    EntryView(RangeMap<K, V> map) {
        this.map = map;
    }

    @Override
    public Cursor<Map.Entry<K, V>> iterator() {
        return map.cursor(row -> new AbstractMap.SimpleEntry<K, V>(map.key(row), map.value(row)) {
            @Override
            public V setValue(V value) {
                map.put(getKey(), value);
                return super.setValue(value);
            }
        });
    }

    @Override
    public Spliterator<Map.Entry<K, V>> spliterator() {
        return iterator().spliterator(Spliterator.DISTINCT, null);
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
    public boolean contains(@Nullable Object candidate) {
        return candidate instanceof Map.Entry<?, ?> entry
                && entry.getValue() != null
                && ValueCopies.matches(entry.getValue(), map.get(entry.getKey()));
    }

    @Override
    public boolean remove(@Nullable Object candidate) {
        return candidate instanceof Map.Entry<?, ?> entry && contains(entry) && map.remove(entry.getKey()) != null;
    }
}
