package io.raftify.replication.isolation;

import io.raftify.replication.model.Immutability;
import io.raftify.replication.types.ValueType;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import org.springframework.core.ResolvableType;

/**
 * What a declared type guarantees about its values, which saves inspecting them.
 *
 * @param raw a class that every value is an instance of
 * @param immutable whether every value is deeply immutable
 * @param mayBeState false for a container whose element type does not occur in the state
 * @param elements of a container, with the keys of a map before its values; empty if unknown
 */
record Declared(Class<?> raw, boolean immutable, boolean mayBeState, List<Declared> elements) {

    static final Declared UNKNOWN = new Declared(Object.class, false, true, List.of());

    private static final Declared IMMUTABLE = new Declared(Object.class, true, false, List.of());

    private static final List<Class<?>> CONTAINERS = List.of(
            Map.class,
            Map.Entry.class,
            Iterable.class,
            Optional.class,
            AtomicReference.class,
            CompletionStage.class,
            Future.class);

    /** Bounds the descent into a type that contains itself. */
    static final int MAX_DEPTH = 8;

    static Declared of(ResolvableType type, StateTypes state) {
        return of(type, state, 0);
    }

    private static Declared of(ResolvableType type, StateTypes state, int depth) {
        if (Immutability.isGuaranteedBy(ValueType.of(type))) {
            return IMMUTABLE;
        }
        List<ResolvableType> elements = depth < MAX_DEPTH ? elementsOf(type) : List.of();
        return new Declared(
                type.toClass(),
                false,
                elements.stream().allMatch(element -> state.overlaps(element.toClass())),
                elements.stream().map(element -> of(element, state, depth + 1)).toList());
    }

    static List<ResolvableType> elementsOf(ResolvableType type) {
        if (type.isArray()) {
            return List.of(type.getComponentType());
        }
        return CONTAINERS.stream()
                .filter(container -> container.isAssignableFrom(type.toClass()))
                .findFirst()
                .map(container -> List.of(type.as(container).getGenerics()))
                .orElse(List.of());
    }
    /** The type of a container's part. The keys and values of a map alternate. */
    Declared element(int index) {
        return elements.isEmpty() ? UNKNOWN : elements.get(index % elements.size());
    }

    boolean hasImmutableElements() {
        for (Declared element : elements) {
            if (!element.immutable) {
                return false;
            }
        }
        return !elements.isEmpty();
    }
}
