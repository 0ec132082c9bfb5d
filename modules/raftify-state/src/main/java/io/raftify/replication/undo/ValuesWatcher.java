package io.raftify.replication.undo;

import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Watches the values of a map. */
final class ValuesWatcher extends KeyedWatcher {

    private final Map<?, ?> map;

    ValuesWatcher(Guard guard, Object target, Map<?, ?> map) {
        super(guard, target);
        this.map = map;
    }

    @Override
    Collection<?> source() {
        return map.entrySet();
    }

    @Override
    @Nullable Object keyOf(@Nullable Object element) {
        return WatchedEntry.asEntry(element).getKey();
    }

    @Override
    @Nullable Object shownFromSource(@Nullable Object element) {
        return handOut(WatchedEntry.asEntry(element).getValue());
    }

    @Precedes("remove")
    void beforeRemove(@Nullable Object value) {
        saveContent();
    }
}
