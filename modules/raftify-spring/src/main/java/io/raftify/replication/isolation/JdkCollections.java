package io.raftify.replication.isolation;

import io.raftify.replication.encoding.containers.Comparators;
import io.raftify.replication.types.ClassModel;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Spliterator;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.regex.Pattern;
import org.springframework.util.ClassUtils;
import org.springframework.util.LinkedCaseInsensitiveMap;

/** Finds the collection that behaves like another one or like a view. It never calls a mutator of the original. */
final class JdkCollections {

    private static final ClassValue<Boolean> IMMUTABLE =
            named("java\\.util\\.(ImmutableCollections\\$\\w+|Collections\\$(Empty|Singleton|Copies)\\w+)");

    private static final ClassValue<Boolean> UNMODIFIABLE_VIEW = named("java\\.util\\.Collections\\$Unmodifiable.+");

    private JdkCollections() {}

    private static ClassValue<Boolean> named(String regex) {
        Pattern names = Pattern.compile(regex);
        return new ClassValue<>() {
            @Override
            protected Boolean computeValue(Class<?> type) {
                return names.matcher(type.getName()).matches();
            }
        };
    }

    /** Whether nothing can add, remove or replace its elements. */
    static boolean isImmutable(Class<?> type) {
        return IMMUTABLE.get(type);
    }

    static boolean isUnmodifiable(Class<?> type) {
        return isImmutable(type) || UNMODIFIABLE_VIEW.get(type);
    }

    /** A clone has the class, the comparator and the order of its original. */
    static Object cloneOf(Object container) throws ReflectiveOperationException {
        return nearestPublic(container.getClass()).getMethod("clone").invoke(container);
    }

    private static Class<?> nearestPublic(Class<?> type) {
        Class<?> level = type;
        while (!ClassModel.isJdk(level) || !Modifier.isPublic(level.getModifiers())) {
            level = level.getSuperclass();
        }
        return level;
    }

    @SuppressWarnings("JdkObsolete") // Only LinkedList is both a list and a deque.
    static Object emptyLike(Object container) throws ReflectiveOperationException {
        if (container instanceof ConcurrentNavigableMap<?, ?> map) {
            return new ConcurrentSkipListMap<>(map.comparator());
        } else if (container instanceof SortedMap<?, ?> map) {
            return new TreeMap<>(map.comparator());
        } else if (container instanceof SortedSet<?> set) {
            return new TreeSet<>(set.comparator());
        } else if (container instanceof PriorityQueue<?> queue) {
            return new PriorityQueue<>(queue.comparator());
        } else if (container instanceof PriorityBlockingQueue<?> queue) {
            return new PriorityBlockingQueue<>(1, queue.comparator());
        } else if (container instanceof ArrayBlockingQueue<?> queue) {
            return new ArrayBlockingQueue<>(queue.size() + queue.remainingCapacity());
        } else if (container instanceof ConcurrentHashMap.KeySetView<?, ?>) {
            return ConcurrentHashMap.newKeySet();
        }
        Class<?> known = nearestPublic(container.getClass());
        if (known != Object.class && !Modifier.isAbstract(known.getModifiers()) && ClassUtils.hasConstructor(known)) {
            return known.getConstructor().newInstance();
        } else if (container instanceof Map<?, ?> map) {
            Spliterator<?> keys = map.keySet().spliterator();
            if (isSorted(keys) || Comparators.behind(map) != null) {
                return new TreeMap<>(keys.getComparator());
            }
            return Comparators.ignoresCase(map) ? new LinkedCaseInsensitiveMap<>(Locale.ROOT) : new LinkedHashMap<>();
        } else if (container instanceof Set<?> set) {
            Spliterator<?> elements = set.spliterator();
            return isSorted(elements) || Comparators.behind(set) != null
                    ? new TreeSet<>(elements.getComparator())
                    : new LinkedHashSet<>();
        }
        return container instanceof Queue<?> ? new LinkedList<>() : new ArrayList<>();
    }

    /** A wrapper hides that its collection is sorted, but lookups still depend on the comparator. */
    private static boolean isSorted(Spliterator<?> elements) {
        return elements.hasCharacteristics(Spliterator.SORTED) && elements.getComparator() != null;
    }

    static Object unmodifiable(Object copy, Object original) {
        if (original instanceof SortedMap<?, ?>) {
            return Collections.unmodifiableNavigableMap((NavigableMap<?, ?>) copy);
        } else if (original instanceof SortedSet<?>) {
            return Collections.unmodifiableNavigableSet((NavigableSet<?>) copy);
        } else if (original.getClass().getName().contains("Sequenced")) {
            return switch (copy) {
                case SequencedMap<?, ?> map -> Collections.unmodifiableSequencedMap(map);
                case SequencedSet<?> set -> Collections.unmodifiableSequencedSet(set);
                default -> Collections.unmodifiableSequencedCollection((SequencedCollection<?>) copy);
            };
        } else if (copy instanceof Map<?, ?> map) {
            return Collections.unmodifiableMap(map);
        } else if (copy instanceof Set<?> set) {
            return Collections.unmodifiableSet(set);
        }
        return original instanceof List<?>
                ? Collections.unmodifiableList((List<?>) copy)
                : Collections.unmodifiableCollection((Collection<?>) copy);
    }
}
