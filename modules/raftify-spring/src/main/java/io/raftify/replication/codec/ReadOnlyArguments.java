package io.raftify.replication.codec;

import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.analysis.ArgumentOrder;
import io.raftify.replication.types.ValueType;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/** The arguments whose collections a method neither adds to nor keeps. Thread-safe. */
@NullMarked
final class ReadOnlyArguments {

    private final Map<List<Object>, Boolean> known = new ConcurrentHashMap<>();

    boolean contains(ReplicatedMethod method, int argument) {
        return known.computeIfAbsent(List.of(method.beanClass(), method.method(), argument), unused -> {
            ValueType type = ValueType.of(method.argumentTypes().get(argument));
            int context = method.contextParameter();
            return (type.kind() == ValueType.Kind.RECORD
                            ? type.parts().stream().allMatch(part -> isFlat(part.type()))
                            : isFlat(type))
                    && ArgumentOrder.onlyReads(
                            method.beanClass(),
                            method.method(),
                            context >= 0 && context <= argument ? argument + 1 : argument);
        });
    }

    /** The analysis does not follow elements, so they must not hold further collections. */
    private static boolean isFlat(ValueType type) {
        return type.parts().stream().allMatch(part -> part.type().isImmutable());
    }
}
