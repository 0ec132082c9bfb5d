package io.raftify.replication.undo;

import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.Stack;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.Vector;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The collections that can have a facade. A subclass may behave differently, so only these exact classes count. */
final class Kinds {

    private static final Set<Class<?>> WITH_FACADE = Stream.<Class<?>>of(
                    ArrayList.class,
                    LinkedList.class,
                    Vector.class,
                    Stack.class,
                    CopyOnWriteArrayList.class,
                    ArrayDeque.class,
                    ConcurrentLinkedQueue.class,
                    ConcurrentLinkedDeque.class,
                    HashSet.class,
                    LinkedHashSet.class,
                    TreeSet.class,
                    ConcurrentHashMap.KeySetView.class,
                    ConcurrentSkipListSet.class,
                    HashMap.class,
                    LinkedHashMap.class,
                    TreeMap.class,
                    ConcurrentHashMap.class,
                    ConcurrentSkipListMap.class)
            .filter(Kinds::canOverrideAll)
            .collect(Collectors.toUnmodifiableSet());

    private Kinds() {}

    /** Such a collection counts an element after linking it. A stack overflow in between spoils its size, which {@code clear} keeps. */
    static boolean countsSeparately(Object collection) {
        return collection instanceof ConcurrentMap
                || collection instanceof ConcurrentSkipListSet
                || collection instanceof ConcurrentHashMap.KeySetView;
    }

    /** A final method would run on the empty collection that a facade extends. {@code PriorityQueue} has one, and a later JDK may add more. */
    private static boolean canOverrideAll(Class<?> type) {
        return type == ConcurrentHashMap.KeySetView.class
                || Stream.of(type.getMethods())
                        .noneMatch(method ->
                                Modifier.isFinal(method.getModifiers()) && method.getDeclaringClass() != Object.class);
    }

    static boolean hasFacade(Class<?> type) {
        return WITH_FACADE.contains(type);
    }

    /** Takes a collection, or a view other than the values or the entries of a map. */
    static Watcher newWatcher(Guard guard, Object target) {
        if (target instanceof Map) {
            return new MapWatcher(guard, target);
        } else if (target instanceof Set) {
            return new SetWatcher(guard, target);
        }
        return target instanceof List ? new ListWatcher(guard, target) : new QueueWatcher(guard, target);
    }

    static Changes newChanges(Guard guard) {
        if (guard.target instanceof Map || guard.target instanceof Set) {
            return new KeyedChanges(guard);
        }
        return guard.target instanceof List ? new ListChanges(guard) : new QueueChanges(guard);
    }

    @SuppressWarnings("unchecked")
    static Map<@Nullable Object, @Nullable Object> asMap(Object container) {
        return (Map<@Nullable Object, @Nullable Object>) container;
    }

    @SuppressWarnings("unchecked")
    static Collection<@Nullable Object> asCollection(Object container) {
        return (Collection<@Nullable Object>) container;
    }

    /** The keys of a map, or the elements of a collection. */
    static Collection<@Nullable Object> keysOf(Object container) {
        return container instanceof Map ? asMap(container).keySet() : asCollection(container);
    }
}
