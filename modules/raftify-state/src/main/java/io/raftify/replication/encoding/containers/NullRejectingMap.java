package io.raftify.replication.encoding.containers;

import java.util.LinkedHashMap;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Stands behind a restored unmodifiable view whose original rejects a lookup of null. Each such map of the JDK would lose the stored order.
 */
@NullMarked
final class NullRejectingMap<V> extends LinkedHashMap<Object, V> {

    private static final long serialVersionUID = 1L;

    @Override
    public @Nullable V get(@Nullable Object key) {
        return super.get(Objects.requireNonNull(key));
    }

    @Override
    public @Nullable V getOrDefault(@Nullable Object key, @Nullable V otherwise) {
        return super.getOrDefault(Objects.requireNonNull(key), otherwise);
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
        return super.containsKey(Objects.requireNonNull(key));
    }

    @Override
    public boolean containsValue(@Nullable Object value) {
        return super.containsValue(Objects.requireNonNull(value));
    }
}
