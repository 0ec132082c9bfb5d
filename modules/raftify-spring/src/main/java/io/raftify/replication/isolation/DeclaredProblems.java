package io.raftify.replication.isolation;

import io.raftify.replication.types.ClassModel;
import io.raftify.replication.types.ValueType;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;

/** Finds at startup the types whose values cannot be copied. Other problems show only in a value's actual class. */
final class DeclaredProblems {

    private static final int MAX_TYPES = 500;
    private static final Set<String> KOTLIN_LAZY = Set.of("kotlin.sequences.Sequence", "kotlinx.coroutines.flow.Flow");

    private DeclaredProblems() {}

    /** Returns a clause that names the type and the fix, or null. */
    static @Nullable String find(ResolvableType root, Nodes nodes) {
        Set<String> seen = new HashSet<>();
        Deque<ResolvableType> pending = new ArrayDeque<>(List.of(root));
        for (ResolvableType type = pending.poll(); type != null && seen.size() < MAX_TYPES; type = pending.poll()) {
            Class<?> raw = type.toClass();
            String problem = isFunction(raw)
                    ? "its " + raw.getSimpleName() + " reads the state after the lock is released; return its result"
                    : KOTLIN_LAZY.contains(raw.getName())
                            ? "its " + raw.getSimpleName()
                                    + " may read the state after the lock is released; return a List, for example with toList()"
                            : nodes.problemWithLazy(raw);
            if (problem != null) {
                return problem;
            }
            if (seen.add(type.toString())) {
                pending.addAll(Declared.elementsOf(type));
                if (raw.isRecord()) {
                    ValueType.of(type).partTypes().forEach(component -> pending.add(component.resolvable()));
                }
            }
        }
        return null;
    }

    private static boolean isFunction(Class<?> type) {
        return type != Comparator.class
                && ClassModel.isJdk(type)
                && type.isAnnotationPresent(FunctionalInterface.class);
    }
}
