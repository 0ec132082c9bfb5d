package io.raftify.chaos.simulated;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;

/**
 * Stands for {@link ConcurrentHashMap}. A set of objects without a hash code of their own is walked through in another order at each run;
 * here it is that in which they came.
 */
public final class OrderedMap<K, V> extends ConcurrentHashMap<K, V> {

    private static final long serialVersionUID = 1L;

    public OrderedMap() {}

    /** Stands for {@link ConcurrentHashMap#newKeySet()}. */
    public static <T> CopyOnWriteArraySet<T> newSet() {
        return new CopyOnWriteArraySet<>();
    }
}
