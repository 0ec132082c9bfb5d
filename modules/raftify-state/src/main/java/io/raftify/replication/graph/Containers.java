package io.raftify.replication.graph;

import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.encoding.containers.Comparators;
import io.raftify.replication.encoding.containers.ContainerKind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.PriorityBlockingQueue;
import org.jspecify.annotations.Nullable;
import org.springframework.util.LinkedCaseInsensitiveMap;

/** Decides as what kind a captured collection or map is restored. */
enum Containers {

    /** As what it is, unless it has a comparator. Releases below format level 4 read no more. */
    WITHOUT_COMPARATORS,

    /** As what it is, but an unmodifiable one as a plain view. Releases below format level 5 read no more. */
    WITHOUT_FACTORIES,

    /** As what it is. */
    EXACT,

    /** As a tree would restore it, unless it is sorted: modifiable, and iterating in the same order on every member. */
    OF_A_CALL;

    /** The container to capture. {@code List.of()} is one object in all places, and must not become one modifiable list. */
    Object toCapture(Shape shape, Object value, boolean forDigest) {
        if (shape.isStoredForm() && Comparators.behind(value) == null) {
            if (forDigest) {
                return withoutOrder(plainCopy(value));
            }
            return this == EXACT ? copyInItsOrder(value) : plainCopy(value);
        }
        if (this != OF_A_CALL
                || (shape.kind() != Shape.Kind.MAP && shape.kind() != Shape.Kind.COLLECTION)
                || !isPlain(value)
                || ContainerKind.isChangeable(value)) {
            return value;
        }
        return plainCopy(value);
    }

    /** A library's hash order may differ between members. A digest ignores the order behind a view. */
    private static Object withoutOrder(Object copy) {
        return copy instanceof Map<?, ?> map
                ? Collections.unmodifiableMap(map)
                : copy instanceof Set<?> set ? Collections.unmodifiableSet(set) : copy;
    }

    /** The converted value may keep the container that it is restored from, so a sorted one stays sorted. */
    private static Object copyInItsOrder(Object value) {
        return switch (value) {
            case SortedMap<?, ?> map -> new TreeMap<>(map);
            case SortedSet<?> set -> new TreeSet<>(set);
            default -> plainCopy(value);
        };
    }

    private static Object plainCopy(Object value) {
        return value instanceof Map<?, ?> map
                ? new LinkedHashMap<>(map)
                : value instanceof Set<?> set ? new LinkedHashSet<>(set) : new ArrayList<>((Collection<?>) value);
    }

    private static boolean isPlain(Object container) {
        return !Comparators.isSorted(container)
                && Comparators.behind(container) == null
                && !Comparators.ignoresCase(container);
    }

    /**
     * The stored number of its kind and comparator.
     *
     * @throws UnfitValueException if it cannot be created again
     */
    int kindOf(Shape shape, Object container) {
        int view = this == EXACT ? ViewKinds.numberOf(shape, container) : 0;
        if (view != 0) {
            return view;
        }
        FactoryKind factory = this == EXACT ? FactoryKind.of(container) : null;
        if (factory != null) {
            return factory.number();
        }
        if (this != WITHOUT_COMPARATORS
                && container.getClass() == LinkedCaseInsensitiveMap.class
                && shape.raw() == Map.class) {
            return ContainerKind.LINKED_HASH_MAP.number()
                    | (shape.orders().numberOf(String.CASE_INSENSITIVE_ORDER) << Orders.KIND_BITS);
        }
        Comparator<?> comparator = Comparators.behind(container);
        ContainerKind kind =
                this == OF_A_CALL ? inCall(shape, container, comparator) : ContainerKind.apartFromComparator(container);
        int order = comparator == null ? 0 : shape.orders().numberOf(comparator);
        // Released versions accept a wrapper without the comparator behind it.
        boolean needsOrder = comparator != null && (this == OF_A_CALL || Comparators.isSorted(container));
        if (kind == null || (needsOrder && order == 0)) {
            throw new UnfitValueException(ContainerKind.problemWith(container));
        }
        if (needsOrder && this == WITHOUT_COMPARATORS) {
            throw new UnfitValueException(
                    "a " + container.getClass().getName()
                            + " with a comparator of its own cannot be created again before the cluster's first command at format level 4; run any command");
        }
        boolean isView = kind == ContainerKind.UNCHANGEABLE_MAP || kind == ContainerKind.UNCHANGEABLE_SET;
        if (isView
                && (order == 0 || this == WITHOUT_COMPARATORS)
                && (comparator != null || Comparators.ignoresCase(container))) {
            shape.orders().reportLost();
        }
        return kind.number() | (this == WITHOUT_COMPARATORS ? 0 : order << Orders.KIND_BITS);
    }

    private static @Nullable ContainerKind inCall(Shape shape, Object container, @Nullable Comparator<?> comparator) {
        if (ContainerKind.isMoreThanItsElements(container)) {
            return null;
        }
        boolean map = shape.kind() == Shape.Kind.MAP;
        ContainerKind exact = ContainerKind.apartFromComparator(container);
        if (Comparators.isSorted(container) || comparator != null) {
            ContainerKind sorted = map ? ContainerKind.TREE_MAP : ContainerKind.TREE_SET;
            return sorted.is(shape.raw()) && !(container instanceof Queue<?>) ? sorted : exact;
        }
        if (Comparators.ignoresCase(container)) {
            return null;
        }
        ContainerKind ordered = map
                ? ContainerKind.LINKED_HASH_MAP
                : container instanceof Set<?> ? ContainerKind.LINKED_HASH_SET : ContainerKind.ARRAY_LIST;
        return ordered.is(shape.raw()) && (exact == null || !ContainerKind.isOrdered(container)) ? ordered : exact;
    }

    /** Whether the position of an element or a key depends on content that can change. */
    static boolean isOrderedByMutableContent(Shape shape, Object container) {
        return !shape.parts().get(0).shape().isValue()
                && (container instanceof Set<?>
                        || container instanceof Map<?, ?>
                        || container instanceof PriorityQueue<?>
                        || container instanceof PriorityBlockingQueue<?>);
    }
}
