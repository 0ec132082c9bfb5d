package io.raftify.replication.encoding.containers;

import io.raftify.replication.encoding.UnfitValueException;
import java.lang.reflect.Array;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What is in collections, maps, holders and arrays, as an array. In that of a map keys and values alternate. */
public final class Contents {

    private static final Class<?> LIFO_QUEUE =
            Collections.asLifoQueue(new ArrayDeque<>()).getClass();

    private Contents() {}

    public static @Nullable Object[] of(Object container) {
        if (container instanceof Map<?, ?> map) {
            @Nullable Object[] contents = new Object[2 * map.size()];
            int at = 0;
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                contents[at++] = entry.getKey();
                contents[at++] = entry.getValue();
            }
            return contents;
        }
        return container instanceof Collection<?> collection
                ? collection.toArray()
                : new Object[] {holder(container).get(container)};
    }

    /**
     * The objects that the JDK's wrappers hold, in the order of their fields. The container is the first field of each wrapper in {@code
     * Collections}. The list is empty if a wrapper is not serializable.
     *
     * @param isWrapper accepts the objects to look into
     * @since 0.1.0
     */
    public static List<Object> behind(Object wrapper, Predicate<Object> isWrapper) {
        return WrappedContainer.inside(wrapper, isWrapper);
    }

    private static AtomicHolder holder(Object container) {
        return Objects.requireNonNull(
                AtomicHolder.of(container.getClass()), () -> container.getClass() + " holds nothing");
    }

    /**
     * Like {@link #replace}, for the application's subclass of a collection of the JDK. Returns false for any other container.
     *
     * @since 0.1.0
     */
    public static boolean replaceWithoutOverrides(Object container, @Nullable Object[] contents) {
        if (EvictingMaps.replace(container, contents)) {
            return true;
        }
        InheritedWrites writes = InheritedWrites.of(container.getClass());
        if (writes != null) {
            writes.replace(container, contents);
        }
        return writes != null;
    }

    /** Puts them in the place of what is there. */
    @SuppressWarnings("unchecked")
    public static void replace(Object container, @Nullable Object[] contents) {
        if (replaceWithoutOverrides(container, contents)) {
            return;
        }
        if (container instanceof Object[] array) {
            System.arraycopy(contents, 0, array, 0, contents.length);
        } else if (container instanceof Map<?, ?>) {
            Map<@Nullable Object, @Nullable Object> map = (Map<@Nullable Object, @Nullable Object>) container;
            map.clear();
            for (int i = 0; i < contents.length; i += 2) {
                map.put(contents[i], contents[i + 1]);
            }
        } else if (container instanceof Collection<?>) {
            Collection<@Nullable Object> collection = (Collection<@Nullable Object>) container;
            collection.clear();
            if (collection instanceof CopyOnWriteArrayList<?> || collection instanceof CopyOnWriteArraySet<?>) {
                // Each single addition would copy all before it.
                collection.addAll(Arrays.asList(contents));
            } else if (collection.getClass() == LIFO_QUEUE) {
                Arrays.asList(contents).reversed().forEach(collection::add);
            } else {
                for (Object element : contents) {
                    collection.add(element);
                }
            }
        } else {
            holder(container).put(container, contents[0]);
        }
    }

    /**
     * Checks converted values before a set or map is filled with them.
     *
     * @throws UnfitValueException if it would merge some
     */
    public static void requireDistinct(Object container, @Nullable Object[] contents) {
        if (!(container instanceof Set<?> || container instanceof Map<?, ?>)) {
            return;
        }
        // An application's comparator may depend on state that is not restored yet.
        boolean natural = (container instanceof SortedMap<?, ?> map && map.comparator() == null)
                || (container instanceof SortedSet<?> set && set.comparator() == null);
        Set<@Nullable Object> keys = natural ? new TreeSet<>() : new HashSet<>();
        int step = container instanceof Map<?, ?> ? 2 : 1;
        for (int i = 0; i < contents.length; i += step) {
            keys.add(contents[i]);
        }
        if (keys.size() != contents.length / step) {
            throw new UnfitValueException(contents.length / step + " stored values would become " + keys.size());
        }
    }

    /** How long the array of them is. */
    public static int size(Object container) {
        if (container instanceof Map<?, ?> map) {
            return 2 * map.size();
        }
        if (container instanceof Collection<?> collection) {
            return collection.size();
        }
        return container.getClass().isArray() ? Array.getLength(container) : 1;
    }
}
