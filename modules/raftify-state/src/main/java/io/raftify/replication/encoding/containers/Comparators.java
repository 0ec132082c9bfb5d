package io.raftify.replication.encoding.containers;

import io.raftify.replication.types.ClassModel;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Spliterator;
import java.util.concurrent.PriorityBlockingQueue;
import org.jspecify.annotations.Nullable;
import org.springframework.util.LinkedCaseInsensitiveMap;

/**
 * Finds out how a collection or map compares its keys.
 *
 * @since 0.1.0
 */
public final class Comparators {

    private static final Set<Class<?>> WRAPPERS = Set.of(
            Collections.unmodifiableMap(new HashMap<>()).getClass(),
            Collections.unmodifiableSet(new HashSet<>()).getClass(),
            Collections.synchronizedMap(new HashMap<>()).getClass(),
            Collections.synchronizedSet(new HashSet<>()).getClass());

    private Comparators() {}

    public static boolean isSorted(Object container) {
        return container instanceof SortedMap<?, ?>
                || container instanceof SortedSet<?>
                || container instanceof PriorityQueue<?>
                || container instanceof PriorityBlockingQueue<?>;
    }

    /** Null for the natural order, and unless the container {@link #isSorted}. */
    public static @Nullable Comparator<?> of(Object container) {
        if (container instanceof SortedMap<?, ?> map) {
            return map.comparator();
        } else if (container instanceof SortedSet<?> set) {
            return set.comparator();
        } else if (container instanceof PriorityBlockingQueue<?> queue) {
            return queue.comparator();
        }
        return container instanceof PriorityQueue<?> queue ? queue.comparator() : null;
    }

    /** Also that of the collection behind a wrapper, which still decides its lookups. */
    public static @Nullable Comparator<?> behind(Object container) {
        if (!WRAPPERS.contains(container.getClass())) {
            return of(container);
        }
        Spliterator<?> keys = keysOf(container).spliterator();
        if (!keys.hasCharacteristics(Spliterator.SORTED)) {
            return null;
        }
        // The natural order matters only if elements can be added.
        boolean natural =
                keys.getComparator() == null && container.getClass().getName().contains("$Synchronized");
        return natural ? Comparator.<String>naturalOrder() : keys.getComparator();
    }

    /** Whether a set or map finds a text in another case. One lookup shows it, also behind a wrapper. */
    public static boolean ignoresCase(Object container) {
        if (container instanceof LinkedCaseInsensitiveMap<?>
                || String.CASE_INSENSITIVE_ORDER.equals(behind(container))) {
            return true;
        }
        Class<?> type = Tracked.target(container).getClass();
        if (!(container instanceof Map<?, ?> || container instanceof Set<?>)
                || (ClassModel.isJdk(type)
                        && of(container) == null
                        && !type.getName().startsWith("java.util.Collections$"))) {
            return false;
        }
        Collection<?> keys = keysOf(container);
        for (Object key : keys) {
            if (!(key instanceof String text)) {
                return false;
            }
            String upper = text.toUpperCase(Locale.ROOT);
            String other = upper.equals(text) ? text.toLowerCase(Locale.ROOT) : upper;
            if (!other.equals(text)) {
                return finds(container, other)
                        && keys.stream().noneMatch(other::equals)
                        && !finds(container, "#".repeat(text.length()));
            }
        }
        return false;
    }

    private static boolean finds(Object container, String key) {
        try {
            return container instanceof Map<?, ?> map ? map.containsKey(key) : ((Set<?>) container).contains(key);
        } catch (RuntimeException unknownToItsComparator) {
            return false;
        }
    }

    private static Collection<?> keysOf(Object container) {
        return container instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) container;
    }
}
