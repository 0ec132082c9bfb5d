package io.raftify.replication.undo;

import java.util.AbstractMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The entries of a map. */
@NullMarked
record EntryShape<K, V>(Shape<K> keys, Shape<V> values) implements Shape<Map.Entry<K, V>> {

    @Override
    public Map.Entry<K, V> create(Turn turn) {
        return new AbstractMap.SimpleEntry<>(turn.value(keys), turn.value(values));
    }

    @Override
    public void use(Turn turn, Map.Entry<K, V> entry) {
        new Choice(turn)
                .use("getKey", keys, entry::getKey)
                .use("getValue", values, entry::getValue)
                .use("setValue", values, () -> entry.setValue(turn.value(values)))
                .take();
    }

    @Override
    public String label(Map.Entry<K, V> entry) {
        return entry.getKey() == null ? "null" : keys.label(entry.getKey());
    }

    @Override
    public void touch(Map.Entry<K, V> entry) {
        if (entry.getValue() != null) {
            values.touch(entry.getValue());
        }
    }

    /** After a removal, the content of a {@code TreeMap}'s entry depends on the form of the tree. */
    @Override
    public boolean mayBeKept(Turn turn) {
        return turn.mayDependOnLayout();
    }
}
