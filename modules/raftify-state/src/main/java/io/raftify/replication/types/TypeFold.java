package io.raftify.replication.types;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A property of a type that follows from the types it leads to. It is computed once for each type and without recursion, so all
 * questions about a model together take linear time. Types that lead to each other share one result. Thread-safe.
 *
 * @since 0.1.0
 */
public final class TypeFold<R> {

    /** Types that all lead to each other, or one type that is in no cycle. */
    public record Group<R>(Set<ValueType> types, TypeFold<R> fold) {

        public ValueType first() {
            return types.iterator().next();
        }

        public boolean isCycle() {
            return types.size() > 1 || fold.edges.apply(first()).contains(first());
        }

        /** The result for each edge that leaves the group. */
        public Stream<R> beyond() {
            return types.stream()
                    .flatMap(type -> fold.edges.apply(type).stream())
                    .filter(type -> !types.contains(type))
                    .map(fold::apply);
        }
    }

    private static final class Visit {
        final Iterator<ValueType> next;
        final int position;
        int lowest;

        Visit(Iterator<ValueType> next, int position) {
            this.next = next;
            this.position = position;
            this.lowest = position;
        }
    }

    private final Function<ValueType, List<ValueType>> edges;
    private final Function<Group<R>, R> rule;
    private final @Nullable Map<ValueType, Object> own;

    private TypeFold(
            Function<ValueType, List<ValueType>> edges,
            Function<Group<R>, R> rule,
            @Nullable Map<ValueType, Object> own) {
        this.edges = edges;
        this.rule = rule;
        this.own = own;
    }

    /** The types keep the results, so the fold belongs in a constant. */
    public static <R> TypeFold<R> of(Function<ValueType, List<ValueType>> edges, Function<Group<R>, R> rule) {
        return new TypeFold<>(edges, rule, null);
    }

    /** A property of one type alone. */
    public static <R> TypeFold<R> cached(Function<ValueType, R> property) {
        return of(type -> List.of(), group -> property.apply(group.first()));
    }

    /** Whether a type passes the test, or leads to one that does. */
    public static TypeFold<Boolean> any(Function<ValueType, List<ValueType>> edges, Predicate<ValueType> test) {
        return of(
                edges,
                group -> group.beyond().anyMatch(found -> found)
                        || group.types.stream().anyMatch(test));
    }

    /** As {@link #any}, and true for a type that leads to a cycle. */
    public static TypeFold<Boolean> anyOrCycle(Function<ValueType, List<ValueType>> edges, Predicate<ValueType> test) {
        return of(
                edges, group -> group.isCycle() || group.beyond().anyMatch(found -> found) || test.test(group.first()));
    }

    /** The same fold for an instance field: it keeps its results itself. */
    public TypeFold<R> withOwnCache() {
        return new TypeFold<>(edges, rule, new ConcurrentHashMap<>());
    }

    public R apply(ValueType type) {
        R result = known(type);
        return result != null ? result : compute(type);
    }

    @SuppressWarnings("unchecked")
    private @Nullable R known(ValueType type) {
        return (R) (own != null ? own.get(type) : type.results.get(this));
    }

    /** Tarjan's algorithm for strongly connected components. */
    private synchronized R compute(ValueType root) {
        List<ValueType> open = new ArrayList<>();
        Map<ValueType, Integer> positions = new HashMap<>();
        Deque<Visit> path = new ArrayDeque<>();
        Consumer<ValueType> enter = type -> {
            path.push(new Visit(edges.apply(type).iterator(), open.size()));
            positions.put(type, open.size());
            open.add(type);
        };
        if (known(root) == null) {
            enter.accept(root);
        }
        for (Visit visit = path.peek(); visit != null; visit = path.peek()) {
            if (visit.next.hasNext()) {
                ValueType next = visit.next.next();
                Integer position = positions.get(next);
                if (position != null) {
                    visit.lowest = Math.min(visit.lowest, position);
                } else if (known(next) == null) {
                    enter.accept(next);
                }
                continue;
            }
            path.pop();
            if (visit.lowest < visit.position) {
                path.element().lowest = Math.min(path.element().lowest, visit.lowest);
            } else {
                List<ValueType> group = open.subList(visit.position, open.size());
                finish(new LinkedHashSet<>(group));
                group.forEach(positions::remove);
                group.clear();
            }
        }
        return Objects.requireNonNull(known(root));
    }

    private void finish(Set<ValueType> group) {
        R result = rule.apply(new Group<>(group, this));
        for (ValueType type : group) {
            if (own != null) {
                own.put(type, result);
            } else {
                type.results.put(this, result);
            }
        }
    }
}
