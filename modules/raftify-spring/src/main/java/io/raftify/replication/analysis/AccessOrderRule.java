package io.raftify.replication.analysis;

import io.raftify.replication.encoding.containers.AtomicHolder;
import io.raftify.replication.encoding.containers.ContainerKind;
import io.raftify.replication.encoding.containers.Contents;
import io.raftify.replication.stored.RangeMap;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Finds a map in the order of access in the initial value of a replicated field. It searches the objects, because {@link InputRule} sees
 * only the constructors that a command can run.
 */
@NullMarked
record AccessOrderRule(Reach reach) {

    private static final Cause CAUSE = Cause.ACCESS_ORDER;

    List<Finding> check() {
        List<Finding> found = new ArrayList<>();
        reach.state().storedFields().forEach((field, bean) -> {
            List<Object> values = reach.state().marked().getOrDefault(field, List.of());
            if (!values.isEmpty() && !reach.state().isReviewed(field, CAUSE.kind()) && leadToAccessOrder(values)) {
                found.add(new Finding(placeOf(field, bean), CAUSE.problem(WriteRule.nameOf(field))));
            }
        });
        return found;
    }

    /** A subclass or an injection may have assigned the field, and then no line is known. */
    private Finding.Place placeOf(Field field, Class<?> bean) {
        String line = reach.assignments(field).stream()
                .filter(reach::isOutside)
                .map(Site::place)
                .findFirst()
                .orElse(field.getDeclaringClass().getSimpleName());
        return new Finding.Place(bean, line, "the initial value of '" + field.getName() + "'", null);
    }

    private boolean leadToAccessOrder(List<Object> values) {
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        Deque<Object> pending = new ArrayDeque<>(values);
        for (Object value = pending.poll(); value != null; value = pending.poll()) {
            if (value instanceof LinkedHashMap<?, ?> map && ContainerKind.isInOrderOfAccess(map)) {
                return true;
            }
            partsOf(value).filter(Objects::nonNull).filter(seen::add).forEach(pending::add);
        }
        return false;
    }

    private Stream<?> partsOf(Object value) {
        return switch (value) {
            case RangeMap<?, ?> _ -> Stream.empty();
            case Map<?, ?> _
            when isWrapper(value) ->
                Stream.concat(
                        Contents.behind(value, AccessOrderRule::isWrapper).stream(), Arrays.stream(Contents.of(value)));
            case Map<?, ?> _, Collection<?> _ -> Arrays.stream(Contents.of(value));
            case Object[] array -> Arrays.stream(array);
            case Optional<?> optional -> optional.stream();
            default -> AtomicHolder.of(value.getClass()) != null ? Arrays.stream(Contents.of(value)) : fieldsOf(value);
        };
    }

    /** A set that wraps a map does not count, because its lookups reorder nothing. */
    private static boolean isWrapper(Object value) {
        return value instanceof Map<?, ?> && value.getClass().getEnclosingClass() == Collections.class;
    }

    private Stream<Object> fieldsOf(Object entity) {
        return Stream.<Class<?>>iterate(entity.getClass(), reach.state().users()::containsKey, Class::getSuperclass)
                .flatMap(type -> Stream.of(type.getDeclaredFields()))
                .filter(reach.state().storedFields()::containsKey)
                .flatMap(field -> Stream.ofNullable(HeldObjects.valueOf(field, entity)));
    }
}
