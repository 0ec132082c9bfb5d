package io.raftify.replication.stored;

import java.util.AbstractCollection;
import java.util.Spliterator;

/** The values of a {@link RangeMap}. */
final class ValueView<V> extends AbstractCollection<V> {

    private final RangeMap<?, V> map;

    ValueView(RangeMap<?, V> map) {
        this.map = map;
    }

    @Override
    public Cursor<V> iterator() {
        return map.cursor(map::value);
    }

    @Override
    public Spliterator<V> spliterator() {
        return iterator().spliterator(0, null);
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
}
