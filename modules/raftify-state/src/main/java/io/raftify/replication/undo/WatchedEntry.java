package io.raftify.replication.undo;

import io.raftify.replication.encoding.containers.Tracked;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An entry of a map, which hands out its key and its value when the command reads them. */
final class WatchedEntry implements Map.Entry<@Nullable Object, @Nullable Object>, Tracked {

    private final Watcher watcher;
    private final Map.Entry<@Nullable Object, @Nullable Object> entry;

    WatchedEntry(Watcher watcher, Map.Entry<@Nullable Object, @Nullable Object> entry) {
        this.watcher = watcher;
        this.entry = entry;
    }

    @SuppressWarnings("unchecked")
    static Map.Entry<@Nullable Object, @Nullable Object> asEntry(@Nullable Object element) {
        return (Map.Entry<@Nullable Object, @Nullable Object>) Objects.requireNonNull(element);
    }

    @Override
    public Object raftifyTarget() {
        return entry;
    }

    @Override
    public @Nullable Object getKey() {
        return watcher.handOut(entry.getKey());
    }

    @Override
    public @Nullable Object getValue() {
        return watcher.handOut(entry.getValue());
    }

    @Override
    public @Nullable Object setValue(@Nullable Object value) {
        Object stored = watcher.takeIn(value);
        if (watcher.guard.watched() instanceof KeyedChanges changes) {
            changes.beforeWriteToStored(entry.getKey(), false);
        }
        return watcher.handOut(entry.setValue(stored));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return entry.equals(Tracked.targetOrNull(other));
    }

    @Override
    public int hashCode() {
        return entry.hashCode();
    }

    @Override
    public String toString() {
        return entry.toString();
    }
}
