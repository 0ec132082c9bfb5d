package io.raftify.replication.model;

import io.raftify.replication.bytecode.RecordCode;
import io.raftify.replication.types.TypeFold;
import io.raftify.replication.types.ValueType;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the types whose values threads can share. Unlike {@link ValueType#isImmutable}, it decides no format.
 *
 * @since 0.1.0
 */
@NullMarked
public final class Immutability {

    private static final TypeFold<List<ValueType>> PARTS = TypeFold.cached(Immutability::changeableParts);
    private static final TypeFold<Boolean> MUTABLE = TypeFold.anyOrCycle(PARTS::apply, type -> !type.isUnchanging());

    private Immutability() {}

    /** Whether every value of the type is deeply immutable. That includes a record which copies its collections. */
    public static boolean isGuaranteedBy(ValueType type) {
        return !MUTABLE.apply(type);
    }

    /** The parts of an unchanging value, with the elements in place of a collection that a record's constructor freezes. */
    private static List<ValueType> changeableParts(ValueType type) {
        return type.isUnchanging()
                ? type.parts().stream()
                        .flatMap(part ->
                                isFrozen(part.field()) ? part.type().arguments().stream() : Stream.of(part.type()))
                        .toList()
                : List.of();
    }

    private static boolean isFrozen(@Nullable Field component) {
        return component != null
                && Set.of(List.class, Set.class, Map.class).contains(component.getType())
                && RecordCode.copiesDefensively(component);
    }
}
