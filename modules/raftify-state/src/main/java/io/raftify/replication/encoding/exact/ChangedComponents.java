package io.raftify.replication.encoding.exact;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/**
 * Collects the components whose stored value an edited constructor changes while this thread deserializes. Bound to the thread because
 * readers have no parameter to carry it.
 *
 * @since 0.1.0
 */
@NullMarked
public final class ChangedComponents implements AutoCloseable {

    /** The stored values of one object, as they were before its constructor ran. */
    public static final class Stored {
        private final ChangedComponents collector;
        private final Map<Field, Object> values = new LinkedHashMap<>();

        private Stored(ChangedComponents collector) {
            this.collector = collector;
        }

        /** Remembers an argument that was stored. A constructor may replace a null. */
        public void add(Field field, @Nullable Object value) {
            if (value != null) {
                values.put(field, copyOfContainers(value));
            }
        }

        /** Reports the values that the new object does not hold. */
        public void compareWith(Object created) {
            values.forEach((field, value) -> {
                if (Differences.losesSomething(value, ReflectionUtils.getField(field, created))) {
                    collector.names.add(created.getClass().getSimpleName() + "." + field.getName());
                }
            });
        }
    }

    private static final ThreadLocal<@Nullable ChangedComponents> CURRENT = new ThreadLocal<>();

    private final @Nullable ChangedComponents outer = CURRENT.get();
    private final Predicate<Class<?>> isEdited;
    private final SortedSet<String> names = new TreeSet<>();

    private ChangedComponents(Predicate<Class<?>> isEdited) {
        this.isEdited = isEdited;
    }

    /** Watches the constructors of the classes that pass the test, until it is closed. */
    public static ChangedComponents collect(Predicate<Class<?>> isEdited) {
        ChangedComponents collector = new ChangedComponents(isEdited);
        CURRENT.set(collector);
        return collector;
    }

    /** Watches the same classes as the current collector, which also gets the result. */
    public static ChangedComponents collectPart() {
        ChangedComponents current = CURRENT.get();
        return collect(current != null ? current.isEdited : type -> false);
    }

    /** To be called before the constructor; null unless that is being watched. */
    public static @Nullable Stored watch(Class<?> type) {
        ChangedComponents current = CURRENT.get();
        return current != null && current.isEdited.test(type) ? new Stored(current) : null;
    }

    /** Reports what an earlier deserialization has found. */
    public static void report(Collection<String> names) {
        ChangedComponents current = CURRENT.get();
        if (current != null) {
            current.names.addAll(names);
        }
    }

    /** The components so far, as {@code Class.field}. */
    public SortedSet<String> names() {
        return new TreeSet<>(names);
    }

    @Override
    public void close() {
        CURRENT.set(outer);
        report(names);
    }

    /** A constructor can also change a container in place, as with {@code replaceAll}. */
    private static Object copyOfContainers(Object value) {
        if (ConvertedValues.isConverted(value)) {
            return value;
        }
        if (value instanceof Optional<?> optional) {
            return optional.map(ChangedComponents::copyOfContainers);
        }
        if (value instanceof Map<?, ?> map) {
            Map<@Nullable Object, @Nullable Object> copy = new LinkedHashMap<>();
            map.forEach((key, content) -> copy.put(key, content == null ? null : copyOfContainers(content)));
            return copy;
        }
        if (value instanceof Collection<?> elements) {
            List<@Nullable Object> copy = new ArrayList<>();
            Differences.asPolled(elements).forEach(each -> copy.add(each == null ? null : copyOfContainers(each)));
            return copy;
        }
        if (!value.getClass().isArray()) {
            return value;
        }
        int length = Array.getLength(value);
        Class<?> element = value.getClass().getComponentType();
        Object copy = Array.newInstance(element.isPrimitive() ? element : Object.class, length);
        System.arraycopy(value, 0, copy, 0, length);
        if (copy instanceof Object[] elements) {
            for (int i = 0; i < length; i++) {
                if (elements[i] != null) {
                    elements[i] = copyOfContainers(elements[i]);
                }
            }
        }
        return copy;
    }
}
