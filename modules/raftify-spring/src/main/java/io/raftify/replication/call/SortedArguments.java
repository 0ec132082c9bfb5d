package io.raftify.replication.call;

import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.StoredMap;
import io.raftify.replication.analysis.ArgumentOrder;
import io.raftify.replication.codec.Codecs;
import io.raftify.replication.encoding.containers.Comparators;
import io.raftify.replication.encoding.containers.Tracked;
import io.raftify.replication.encoding.exact.ValueChecks;
import io.raftify.replication.model.BeanCatalog;
import java.lang.reflect.Field;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** Accepts an argument that loses its order in the log if its command is known not to depend on that order. Thread-safe. */
final class SortedArguments implements Codecs.Tolerance {

    private static final Set<Class<?>> HASHED =
            Set.of(HashSet.class, HashMap.class, ConcurrentHashMap.class, ConcurrentHashMap.KeySetView.class);

    private record Parameter(String command, int index) {}

    private final BeanCatalog catalog;
    private final Map<Parameter, Optional<ArgumentOrder.Uses>> uses = new ConcurrentHashMap<>();

    SortedArguments(BeanCatalog catalog) {
        this.catalog = catalog;
    }

    @Override
    public boolean accepts(ReplicatedMethod method, int argument, Object given, Object decoded) {
        BeanCatalog.Target target = catalog.command(method.command());
        if (target == null || !ValueChecks.differOnlyInOwnOrder(given, decoded)) {
            return false;
        }
        int context = method.contextParameter();
        ArgumentOrder.Uses known = uses.computeIfAbsent(
                        new Parameter(method.command(), context >= 0 && context <= argument ? argument + 1 : argument),
                        parameter -> Optional.ofNullable(
                                ArgumentOrder.usesOf(method.beanClass(), method.method(), parameter.index())))
                .orElse(null);
        return known != null
                && (!known.searched() || findsAsInNaturalOrder(given))
                && known.addedTo().stream().allMatch(field -> forgetsOrder(valueOf(field, target.object()), given));
    }

    /** Any other comparator may find more elements, as one that ignores case does. A queue searches by {@code equals}. */
    private static boolean findsAsInNaturalOrder(Object given) {
        return given instanceof PriorityQueue<?> || Comparator.reverseOrder().equals(Comparators.of(given));
    }

    private static @Nullable Object valueOf(Field field, Object bean) {
        ReflectionUtils.makeAccessible(field);
        return Tracked.targetOrNull(ReflectionUtils.getField(field, bean));
    }

    /** Whether a collection comes out the same in whatever order it receives the elements. Reads none of its contents. */
    private static boolean forgetsOrder(@Nullable Object receiver, Object given) {
        if (receiver == null || receiver instanceof StoredMap<?, ?> || HASHED.contains(receiver.getClass())) {
            return receiver != null;
        }
        if (!(receiver instanceof SortedSet<?>
                || receiver instanceof SortedMap<?, ?>
                || receiver instanceof PriorityQueue<?>)) {
            return false;
        }
        Comparator<?> comparator = Comparators.of(receiver);
        // A collection may receive the values of a map, which are not checked for ties.
        boolean sameKind = (given instanceof Map<?, ?>) == (receiver instanceof Map<?, ?>);
        return comparator == null || (sameKind && hasNoTies(comparator, given));
    }

    /** Of two elements that a comparator cannot tell apart, the first one wins. */
    @SuppressWarnings("unchecked")
    private static boolean hasNoTies(Comparator<?> comparator, Object given) {
        Collection<?> elements = given instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) given;
        Set<Object> distinct = new TreeSet<>((Comparator<Object>) comparator);
        try {
            elements.stream().filter(Objects::nonNull).forEach(distinct::add);
        } catch (ClassCastException otherElements) {
            return false;
        }
        return distinct.size() == new HashSet<>(elements).size();
    }
}
