package io.raftify.replication.encoding.certain;

import io.raftify.replication.encoding.containers.Tracked;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The rules for optionals, lists, sets and maps. They accept only classes that have no comparator, no bound and no content besides their
 * elements. A null element is unknown, because {@code copyOf} rejects it.
 */
final class Containers {

    /** The declared types that are read as an {@code ArrayList}. */
    static final Set<Class<?>> LIST_TYPES = Set.of(Collection.class, List.class, ArrayList.class);

    private static final Set<Class<?>> IMMUTABLE = classesOf(
            List.of(), List.of(0), List.of(0, 1, 2), Set.of(), Set.of(0), Map.of(), Map.of(0, 0), Map.of(0, 0, 1, 1));

    /** Kotlin's {@code listOf} returns three of these. An unmodifiable view is missing, because it can hide a list of the application. */
    private static final Set<Class<?>> LISTS = classesOf(
            List.of(),
            List.of(0),
            new ArrayList<>(),
            Arrays.asList(0, 1),
            Collections.emptyList(),
            Collections.singletonList(0));

    private static final Set<Class<?>> SETS =
            classesOf(Set.of(), Set.of(0), new HashSet<>(), new LinkedHashSet<>(), Collections.emptySet());

    private static final Set<Class<?>> MAPS =
            classesOf(Map.of(), Map.of(0, 0), new HashMap<>(), new LinkedHashMap<>(), Collections.emptyMap());

    private Containers() {}

    private static Set<Class<?>> classesOf(Object... examples) {
        return Stream.of(examples).map(Object::getClass).collect(Collectors.toUnmodifiableSet());
    }

    static boolean isImmutableAndNotEmpty(Object container) {
        return IMMUTABLE.contains(container.getClass())
                && !(container instanceof Map<?, ?> map ? map.isEmpty() : ((Collection<?>) container).isEmpty());
    }

    /** An empty optional is written as null, so its content must be able to come back as null. */
    static Rule optionalOf(Position content, boolean ofScalar) {
        return (value, walk) -> {
            if (!(value instanceof Optional<?> optional)) {
                return false;
            }
            if (optional.isEmpty()) {
                return content.acceptsNull();
            }
            return (ofScalar || walk.refersTo(optional)) && content.accepts(optional.get(), walk);
        };
    }

    static Rule listOf(Position element) {
        return behindFacade(
                (value, walk) -> isPlainList(value.getClass()) && acceptsElements((List<?>) value, element, walk));
    }

    private static boolean isPlainList(Class<?> type) {
        return LISTS.contains(type) || type.getName().equals("kotlin.collections.EmptyList");
    }

    /** The elements must be scalars, because a set compares others with the application's {@code equals} method. */
    static Rule setOf(Position scalar) {
        return behindFacade(
                (value, walk) -> SETS.contains(value.getClass()) && acceptsElements((Set<?>) value, scalar, walk));
    }

    static Rule mapOf(Rule key, Position content) {
        return behindFacade((value, walk) ->
                MAPS.contains(value.getClass()) && acceptsEntries((Map<?, ?>) value, key, content, walk));
    }

    private static Rule behindFacade(Rule rule) {
        return (value, walk) -> rule.accepts(Tracked.target(value), walk);
    }

    private static boolean acceptsElements(Collection<?> elements, Position position, Walk walk) {
        if (!walk.refersTo(elements) || !walk.descend()) {
            return false;
        }
        for (Object element : elements) {
            if (element == null || !position.accepts(element, walk)) {
                return false;
            }
        }
        walk.ascend();
        return true;
    }

    private static boolean acceptsEntries(Map<?, ?> map, Rule keys, Position values, Walk walk) {
        if (!walk.refersTo(map) || !walk.descend()) {
            return false;
        }
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            Object key = entry.getKey();
            Object value = entry.getValue();
            if (key == null || value == null || !keys.accepts(key, walk) || !values.accepts(value, walk)) {
                return false;
            }
        }
        walk.ascend();
        return true;
    }
}
