package io.raftify.replication.analysis;

import io.raftify.replication.bytecode.ApplicationCode;
import io.raftify.replication.bytecode.Classes;
import java.lang.reflect.Array;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.Spliterator;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.BeanUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Describes the value of a setting by a text that is the same in every process. Objects without a value, such as services, are left out.
 *
 * @param ordered whether the order of insertion in a map or set counts
 */
@NullMarked
record ValueText(Application application, ApplicationCode code, boolean ordered) {

    /** Ends a cycle. */
    private static final int MAX_DEPTH = 8;

    /** A larger collection is described by its size. */
    private static final int MAX_ELEMENTS = 100_000;

    private static final String NO_VALUE = "?";

    /**
     * Null if none of the objects has a value.
     *
     * @param bound whether Spring has bound them, so that all objects in them are settings
     */
    @Nullable String of(Collection<Object> objects, boolean bound) {
        String text = objects.stream()
                .map(object -> text(object, bound, 0))
                .filter(each -> !each.equals(NO_VALUE))
                .sorted()
                .collect(Collectors.joining(","));
        return text.isEmpty() && !objects.isEmpty() ? null : text;
    }

    private String text(@Nullable Object value, boolean bound, int depth) {
        if (value == null || depth > MAX_DEPTH) {
            return "null";
        }
        if (value instanceof Advised) {
            return text(AopProxyUtils.getSingletonTarget(value), bound, depth + 1);
        }
        Class<?> type = ClassUtils.getUserClass(value);
        if (type.isArray()) {
            int length = Array.getLength(value);
            return join(IntStream.range(0, length).mapToObj(i -> Array.get(value, i)), length, false, bound, depth);
        } else if (value instanceof Enum<?> constant) {
            return constant.name();
        } else if (type.isHidden() || type.isRecord() || code.contains(type)) {
            boolean isValue = type.isHidden()
                    || Classes.hasEquals(type)
                    || (bound && application.beansOf(type).isEmpty());
            return isValue ? fields(value, type, bound, depth) : NO_VALUE;
        } else if (value instanceof Optional<?> optional) {
            return text(optional.orElse(null), bound, depth + 1);
        } else if (value instanceof AtomicReference<?> reference) {
            return text(reference.get(), bound, depth + 1);
        } else if (value instanceof Map.Entry<?, ?> entry) {
            return join(Stream.of(entry.getKey(), entry.getValue()), 2, false, bound, depth);
        } else if (value instanceof Map<?, ?> map) {
            return isPlain(type) ? text(map.entrySet(), bound, depth) : NO_VALUE;
        } else if (value instanceof Collection<?> elements) {
            return isPlain(type)
                    ? join(
                            elements.stream(),
                            elements.size(),
                            elements instanceof Set && !(ordered && keepsInsertionOrder(elements)),
                            bound,
                            depth)
                    : NO_VALUE;
        } else if (BeanUtils.isSimpleValueType(type) || Classes.hasEquals(type)) {
            String scalar = value.toString();
            return scalar.length() + ":" + scalar;
        }
        return NO_VALUE;
    }

    /** The order of a sorted set follows from its elements. Kotlin's builders do not declare theirs. */
    private static boolean keepsInsertionOrder(Collection<?> set) {
        int traits = set.spliterator().characteristics();
        return (traits & (Spliterator.ORDERED | Spliterator.SORTED)) == Spliterator.ORDERED
                || set.getClass().getName().startsWith("kotlin.collections.builders.");
    }

    /** A collection of any other library might load its content. */
    private static boolean isPlain(Class<?> collection) {
        return Stream.of("java.util.", "kotlin.collections.", "com.google.common.collect.")
                .anyMatch(collection.getName()::startsWith);
    }

    private String fields(Object value, Class<?> type, boolean bound, int depth) {
        StringJoiner texts = new StringJoiner(",", "(", ")");
        ReflectionUtils.doWithFields(
                type,
                field -> texts.add(text(HeldObjects.valueOf(field, value), bound, depth + 1)),
                field -> !Modifier.isStatic(field.getModifiers())
                        && !field.getName().startsWith("this$"));
        return texts.toString();
    }

    private String join(Stream<?> values, int count, boolean unordered, boolean bound, int depth) {
        if (count > MAX_ELEMENTS) {
            return count + " elements";
        }
        Stream<String> texts = values.map(value -> text(value, bound, depth + 1));
        return (unordered ? texts.sorted() : texts).collect(Collectors.joining(",", "[", "]"));
    }
}
