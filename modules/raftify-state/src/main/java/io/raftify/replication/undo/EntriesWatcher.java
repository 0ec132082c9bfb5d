package io.raftify.replication.undo;

import io.raftify.replication.encoding.containers.Tracked;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Watches the entries of a map. */
final class EntriesWatcher extends KeyedWatcher {

    EntriesWatcher(Guard guard, Object target) {
        super(guard, target);
    }

    @Override
    @Nullable Object keyOf(@Nullable Object element) {
        return WatchedEntry.asEntry(element).getKey();
    }

    @Override
    @Nullable Object shown(@Nullable Object element) {
        return new WatchedEntry(this, WatchedEntry.asEntry(element));
    }

    @Override
    @Nullable Object beforeContains(@Nullable Object element) {
        return Tracked.targetOrNull(element);
    }

    @Precedes("remove")
    @Nullable Object beforeRemove(@Nullable Object element) {
        if (element instanceof Map.Entry<?, ?> entry && guard.watched() instanceof KeyedChanges changes) {
            changes.beforeWrite(entry.getKey(), true);
        }
        return Tracked.targetOrNull(element);
    }
}
