package io.raftify.replication.stored;

import java.util.AbstractCollection;
import java.util.Spliterator;
import org.jspecify.annotations.Nullable;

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
    public boolean contains(@Nullable Object value) {
        return skipTo(value, iterator());
    }

    @Override
    public boolean remove(@Nullable Object value) {
        Cursor<V> cursor = iterator();
        boolean found = skipTo(value, cursor);
        if (found) {
            cursor.remove();
        }
        return found;
    }

    private static boolean skipTo(@Nullable Object value, Cursor<?> cursor) {
        while (cursor.hasNext()) {
            if (ValueCopies.matches(value, cursor.next())) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void clear() {
        map.clear();
    }
}
