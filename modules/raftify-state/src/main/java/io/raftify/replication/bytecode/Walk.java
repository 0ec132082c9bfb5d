package io.raftify.replication.bytecode;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** A breadth-first search, which visits each node once. */
@NullMarked
public final class Walk {

    private Walk() {}

    /** The roots and all that they lead to, the nearest first. */
    public static <T> Set<T> from(Collection<? extends T> roots, Function<T, Stream<? extends T>> next) {
        return Walk.<T>withPredecessors(roots, next).keySet();
    }

    /** The same for streams. */
    public static <T> Stream<T> stream(Stream<T> roots, Function<T, Stream<? extends T>> next) {
        return Walk.<T>from(roots.toList(), next).stream();
    }

    /** Maps each of those nodes to the one that led to it first, and a root to itself. */
    public static <T> Map<T, T> withPredecessors(Collection<? extends T> roots, Function<T, Stream<? extends T>> next) {
        Map<T, T> reached = new LinkedHashMap<>();
        roots.forEach(root -> reached.put(root, root));
        Deque<T> pending = new ArrayDeque<>(reached.keySet());
        while (!pending.isEmpty()) {
            T node = pending.remove();
            next.apply(node).forEach(each -> {
                if (reached.putIfAbsent(each, node) == null) {
                    pending.add(each);
                }
            });
        }
        return reached;
    }
}
