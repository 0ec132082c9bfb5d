package io.raftify.replication.analysis;

import io.raftify.replication.encoding.containers.AtomicHolder;
import io.raftify.replication.encoding.containers.ContainerKind;
import io.raftify.replication.encoding.containers.Contents;
import io.raftify.replication.stored.RangeMap;
import io.raftify.replication.types.ClassModel;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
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
 * Finds a map that would differ between members in the initial value of a replicated field, also behind a wrapper. It searches the
 * objects, because {@link InputRule} sees only the constructors that a command can run.
 */
@NullMarked
record InitialValueRule(Reach reach) {

    List<Finding> check() {
        List<Finding> found = new ArrayList<>();
        reach.state().storedFields().forEach((field, bean) -> {
            for (Cause cause : causesIn(reach.state().marked().getOrDefault(field, List.of()))) {
                if (!reach.state().isReviewed(field, cause.kind())) {
                    found.add(new Finding(placeOf(field, bean), cause.problem(WriteRule.nameOf(field))));
                }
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

    private Set<Cause> causesIn(List<Object> values) {
        Set<Cause> causes = EnumSet.noneOf(Cause.class);
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        Deque<Object> pending = new ArrayDeque<>(values);
        for (Object value = pending.poll(); value != null; value = pending.poll()) {
            for (Object original : originalsOf(value)) {
                // The nest host of a view such as keySet() is its map.
                Class<?> type = original.getClass();
                if (ContainerKind.isLeftToChance(ClassModel.isJdk(type) ? type.getNestHost() : type)) {
                    causes.add(Cause.WEAK_OR_IDENTITY_MAP);
                }
                // The lookups of a set that wraps such a map reorder nothing.
                if (value instanceof Map<?, ?>
                        && original instanceof LinkedHashMap<?, ?> map
                        && ContainerKind.isInOrderOfAccess(map)) {
                    causes.add(Cause.ACCESS_ORDER);
                }
            }
            partsOf(value).filter(Objects::nonNull).filter(seen::add).forEach(pending::add);
        }
        return causes;
    }

    /** What is behind the wrappers of {@code Collections}, or else the value itself. */
    private static List<Object> originalsOf(Object value) {
        return isWrapper(value) ? Contents.behind(value, InitialValueRule::isWrapper) : List.of(value);
    }

    private Stream<?> partsOf(Object value) {
        return switch (value) {
            case RangeMap<?, ?> _ -> Stream.empty();
            case Map<?, ?> _, Collection<?> _ -> Arrays.stream(Contents.of(value));
            case Object[] array -> Arrays.stream(array);
            case Optional<?> optional -> optional.stream();
            default -> AtomicHolder.of(value.getClass()) != null ? Arrays.stream(Contents.of(value)) : fieldsOf(value);
        };
    }

    private static boolean isWrapper(Object value) {
        return (value instanceof Map<?, ?> || value instanceof Collection<?>)
                && value.getClass().getEnclosingClass() == Collections.class;
    }

    private Stream<Object> fieldsOf(Object entity) {
        return Stream.<Class<?>>iterate(entity.getClass(), reach.state().users()::containsKey, Class::getSuperclass)
                .flatMap(type -> Stream.of(type.getDeclaredFields()))
                .filter(reach.state().storedFields()::containsKey)
                .flatMap(field -> Stream.ofNullable(HeldObjects.valueOf(field, entity)));
    }
}
