package io.raftify.replication.stored;

import io.raftify.replication.encoding.exact.ConvertedValues;
import io.raftify.replication.encoding.exact.ValueChecks;
import io.raftify.replication.kotlin.KotlinTypes;
import io.raftify.replication.stored.keys.Keys;
import io.raftify.replication.stored.keys.ValueClasses;
import io.raftify.replication.types.ClassModel;
import io.raftify.replication.types.Constants;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Separates a value from the map that holds it, in the same way in a table and in the heap. Byte arrays are cloned, and the collections
 * of a class become unmodifiable copies. A value without either is returned as it is.
 */
@NullMarked
final class ValueCopies {

    private ValueCopies() {}

    /** Whether the map, and not the constructor, protects the collections of this composite. */
    static boolean freezesCollectionsOf(Class<?> composite) {
        return !composite.isRecord() || KotlinTypes.isKotlin(composite);
    }

    static Object of(Object value) {
        return copy(value, false);
    }

    /** Complements {@code equals}, by which no copy equals an array or an object of a class that lacks the method. */
    static boolean hasSameContent(@Nullable Object given, Object stored) {
        return given != null && mayLackEquals(stored) && ValueChecks.differenceBetween(given, stored) == null;
    }

    /** Whether a value equals a stored one, or {@link #hasSameContent}. */
    static boolean matches(@Nullable Object given, @Nullable Object stored) {
        return given != null && (given.equals(stored) || (stored != null && hasSameContent(given, stored)));
    }

    private static boolean mayLackEquals(@Nullable Object value) {
        if (value instanceof Optional<?> optional) {
            return mayLackEquals(optional.orElse(null));
        }
        if (value instanceof Map<?, ?> map) {
            return mayLackEquals(map.values());
        }
        if (value instanceof Collection<?> elements) {
            return elements.stream().anyMatch(ValueCopies::mayLackEquals);
        }
        if (value instanceof Record) {
            return mayLackEquals(Keys.valuesOf(value));
        }
        return value instanceof byte[]
                || (value != null && (ValueClasses.isClass(value.getClass()) || ConvertedValues.isConverted(value)));
    }

    @SuppressWarnings("ReferenceEquality")
    private static Object copy(Object value, boolean freeze) {
        Class<?> converted = ConvertedValues.convertedClassOf(value);
        if (converted != null) {
            Object stored = ConvertedValues.toStoredExactly(converted, value);
            return ConvertedValues.fromStored(converted, copy(stored, true));
        }
        if (value instanceof byte[] bytes) {
            return bytes.clone();
        }
        if (value instanceof Optional<?> optional && optional.isPresent()) {
            Object content = copy(optional.get(), freeze);
            return content == optional.get() ? optional : Optional.of(content);
        }
        if (value instanceof List<?> || value instanceof Set<?>) {
            List<@Nullable Object> elements = new ArrayList<>((Collection<?>) value);
            if (!replaceAll(elements, freeze) && !freeze) {
                return value;
            }
            return value instanceof List<?>
                    ? Collections.unmodifiableList(elements)
                    : Collections.unmodifiableSet(new LinkedHashSet<>(elements));
        }
        if (value instanceof Map<?, ?> map) {
            return copyMap(map, freeze);
        }
        return ValueClasses.isComposite(value.getClass()) && Constants.tagOf(value) == 0 ? copyComposite(value) : value;
    }

    private static Object copyMap(Map<?, ?> map, boolean freeze) {
        List<@Nullable Object> values = new ArrayList<>(map.values());
        if (!replaceAll(values, freeze) && !freeze) {
            return map;
        }
        Map<@Nullable Object, @Nullable Object> copy = new LinkedHashMap<>();
        for (Object key : map.keySet()) {
            copy.put(key, values.get(copy.size()));
        }
        return Collections.unmodifiableMap(copy);
    }

    private static Object copyComposite(Object value) {
        Class<?> type = value.getClass();
        List<@Nullable Object> parts = Keys.valuesOf(value);
        if (!replaceAll(parts, freezesCollectionsOf(type))) {
            return value;
        }
        if (type.isRecord()) {
            return Keys.create(Keys.constructor(type), parts);
        }
        // A constructor could put a modifiable collection back.
        Object copy = ClassModel.of(type).newInstance();
        List<Field> fields = ValueClasses.fields(type);
        for (int i = 0; i < fields.size(); i++) {
            ClassModel.setField(fields.get(i), copy, parts.get(i));
        }
        return copy;
    }

    /** Replaces each part by its copy, and returns whether any of them is another object. */
    @SuppressWarnings("ReferenceEquality")
    private static boolean replaceAll(List<@Nullable Object> parts, boolean freeze) {
        boolean replaced = false;
        for (int i = 0; i < parts.size(); i++) {
            Object part = parts.get(i);
            Object copy = part == null ? null : copy(part, freeze);
            replaced |= copy != part;
            parts.set(i, copy);
        }
        return replaced;
    }
}
