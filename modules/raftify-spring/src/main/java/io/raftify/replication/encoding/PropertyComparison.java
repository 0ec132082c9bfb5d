package io.raftify.replication.encoding;

import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** Compares what the {@code equals} method of a converted value may ignore. Objects of different classes cannot be compared, and pass. */
@NullMarked
final class PropertyComparison {

    private static final int MAX_DEPTH = 32;

    private final IdentityHashMap<Object, Object> seen = new IdentityHashMap<>();
    private final Consumer<Field> lost;

    /** The consumer receives each hidden field that differs. It may be a cache, so it does not fail the comparison. */
    PropertyComparison(Consumer<Field> lost) {
        this.lost = lost;
    }

    boolean same(@Nullable Object value, @Nullable Object copy, int depth) {
        if (value instanceof BigDecimal one && copy instanceof BigDecimal other) {
            // JavaMoney does not reveal the scale of its number.
            return one.compareTo(other) == 0;
        }
        if (value == null || copy == null || Differences.isScalar(value)) {
            return Objects.deepEquals(value, copy);
        }
        if (value == copy || depth > MAX_DEPTH || seen.put(value, copy) == copy) {
            return true;
        }
        boolean same = sameParts(value, copy, depth + 1);
        if (!same) {
            // A property may lead to it again.
            seen.remove(value);
        }
        return same;
    }

    private boolean sameParts(Object value, Object copy, int depth) {
        if (value instanceof Map<?, ?> one && copy instanceof Map<?, ?> other) {
            return sameInAnyOrder(entries(one), entries(other), depth);
        }
        Collection<?> elements = Differences.contents(value);
        Collection<?> copies = Differences.contents(copy);
        if (elements instanceof List<?> && copies instanceof List<?>) {
            Iterator<?> next = copies.iterator();
            return elements.size() == copies.size()
                    && elements.stream().allMatch(each -> same(each, next.next(), depth));
        }
        if (elements != null && copies != null) {
            return sameInAnyOrder(keys(elements), keys(copies), depth);
        }
        // The fields of a container, such as an offset or a capacity, are no part of its value.
        return value.getClass() != copy.getClass() || value instanceof Iterable<?> || sameFields(value, copy, depth);
    }

    private boolean sameFields(Object value, Object copy, int depth) {
        ConvertedClass type = ConvertedClass.of(value);
        if (!type.properties().stream()
                .allMatch(field ->
                        same(ReflectionUtils.getField(field, value), ReflectionUtils.getField(field, copy), depth))) {
            return false;
        }
        for (Field field : type.hidden()) {
            Object before = ReflectionUtils.getField(field, value);
            Object after = ReflectionUtils.getField(field, copy);
            // Protobuf holds a text as a string or as bytes.
            boolean otherForm = field.getType() == Object.class
                    && before != null
                    && after != null
                    && before.getClass() != after.getClass();
            if (!otherForm && !same(before, after, depth)) {
                lost.accept(field);
            }
        }
        return true;
    }

    private record Entry(@Nullable Object key, @Nullable Object value) {}

    private static List<Entry> entries(Map<?, ?> map) {
        return map.entrySet().stream()
                .map(each -> new Entry(each.getKey(), each.getValue()))
                .toList();
    }

    private static List<Entry> keys(Collection<?> elements) {
        return elements.stream().map(each -> new Entry(each, null)).toList();
    }

    /** Pairs the entries by the equality of their keys, and the rest by their fields. */
    private boolean sameInAnyOrder(List<Entry> entries, List<Entry> copies, int depth) {
        Map<@Nullable Object, Deque<Entry>> byKey = new HashMap<>();
        copies.forEach(copy ->
                byKey.computeIfAbsent(copy.key, none -> new ArrayDeque<>(1)).add(copy));
        List<Entry> unpaired = new ArrayList<>();
        for (Entry entry : entries) {
            Deque<Entry> equal = byKey.get(entry.key);
            Entry copy = equal == null ? null : equal.poll();
            if (copy == null) {
                unpaired.add(entry);
            } else if (!same(entry.key, copy.key, depth) || !same(entry.value, copy.value, depth)) {
                return false;
            }
        }
        return Differences.onlyInOrder(
                unpaired, byKey.values().stream().flatMap(Deque::stream).toList());
    }
}
