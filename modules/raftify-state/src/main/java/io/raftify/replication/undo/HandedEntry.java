package io.raftify.replication.undo;

import io.raftify.replication.encoding.containers.Tracked;
import java.util.AbstractMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Stands for an unmodifiable entry, such as that of {@code firstEntry()}, whose key and value the command has received. */
final class HandedEntry extends AbstractMap.SimpleImmutableEntry<@Nullable Object, @Nullable Object>
        implements Tracked {

    private static final long serialVersionUID = 1;

    private final Map.Entry<@Nullable Object, @Nullable Object> entry;

    HandedEntry(Watcher watcher, Map.Entry<@Nullable Object, @Nullable Object> entry) {
        super(watcher.handOut(entry.getKey()), watcher.handOut(entry.getValue()));
        this.entry = entry;
    }

    @Override
    public Object raftifyTarget() {
        return entry;
    }

    /** The JDK's entries refuse this with different messages. */
    @Override
    public @Nullable Object setValue(@Nullable Object value) {
        return entry.setValue(value);
    }
}
