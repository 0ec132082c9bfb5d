package io.raftify.replication.graph;

import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.encoding.containers.ContainerKind;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.Spliterator;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds the kind that keeps the lookups of an unmodifiable view, from format level 5 on. The collection behind the view decides them. It
 * is hidden, but the view returns its spliterator.
 */
@NullMarked
final class ViewKinds {

    private static final Set<Class<?>> VIEWS = Set.of(
            Collections.unmodifiableMap(new LinkedHashMap<>()).getClass(),
            Collections.unmodifiableSequencedMap(new LinkedHashMap<>()).getClass(),
            Collections.unmodifiableSet(new LinkedHashSet<>()).getClass(),
            Collections.unmodifiableSequencedSet(new LinkedHashSet<>()).getClass(),
            Collections.unmodifiableCollection(new LinkedHashSet<>()).getClass());

    private ViewKinds() {}

    /**
     * The stored number of the kind and the comparator; 0 if the container needs none of these kinds.
     *
     * @throws UnfitValueException if no kind has the lookups of the view
     */
    static int numberOf(Shape shape, Object container) {
        if (!VIEWS.contains(container.getClass())) {
            return 0;
        }
        Collection<?> keys = container instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) container;
        Spliterator<?> spliterator = keys.spliterator();
        Class<?> original = spliterator.getClass().getNestHost();
        if (ContainerKind.isLeftToChance(original)) {
            throw new UnfitValueException(
                    "an unmodifiable view of a " + original.getName() + " cannot be created again; use a HashMap");
        }
        if (!spliterator.hasCharacteristics(Spliterator.SORTED)) {
            if (original == TreeMap.class && keys instanceof Set<?>) {
                shape.orders().reportLost(); // A descending view hides its comparator.
            }
            return keys instanceof Set<?> && rejectsNull(keys) ? numberOfNullRejecting(container) : 0;
        }
        if (shape.part(0).shape().isValue() || ascend(keys, spliterator.getComparator())) {
            return numberOfSorted(shape, container, spliterator.getComparator());
        }
        // Keys have changed since they were sorted, so a new tree would give them another order.
        shape.orders().reportBroken();
        return keys instanceof Set<?> ? numberOfNullRejecting(container) : 0;
    }

    private static int numberOfNullRejecting(Object view) {
        return (view instanceof Map<?, ?> ? ContainerKind.NULL_REJECTING_MAP : ContainerKind.NULL_REJECTING_SET)
                .number();
    }

    @SuppressWarnings("unchecked")
    private static boolean ascend(Collection<?> keys, @Nullable Comparator<?> comparator) {
        Comparator<Object> order = (Comparator<Object>) (comparator != null ? comparator : Comparator.naturalOrder());
        Object[] all = keys.toArray();
        try {
            return IntStream.range(1, all.length).allMatch(i -> order.compare(all[i - 1], all[i]) < 0);
        } catch (RuntimeException ofAChangedKey) {
            return false;
        }
    }

    private static int numberOfSorted(Shape shape, Object view, @Nullable Comparator<?> comparator) {
        int order = comparator == null ? 0 : shape.orders().numberOf(comparator);
        if (comparator != null && order == 0) {
            shape.orders().reportLost();
            return 0;
        }
        ContainerKind kind = switch (view) {
            case Map<?, ?> _ -> ContainerKind.VIEW_OF_TREE_MAP;
            case Set<?> _ -> ContainerKind.VIEW_OF_TREE_SET;
            default -> ContainerKind.COLLECTION_VIEW_OF_TREE_SET;
        };
        return kind.number() | (order << Orders.KIND_BITS);
    }

    static boolean rejectsNull(Collection<?> collection) {
        try {
            var unused = collection.contains(null);
            return false;
        } catch (NullPointerException rejected) {
            return true;
        }
    }
}
