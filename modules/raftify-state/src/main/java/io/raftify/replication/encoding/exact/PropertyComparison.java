package io.raftify.replication.encoding.exact;

import io.raftify.replication.types.ClassModel;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.net.URL;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.SerializationUtils;

/** Compares what the {@code equals} method of a converted value may ignore. Objects of different classes cannot be compared, and pass. */
@NullMarked
final class PropertyComparison {

    private static final int MAX_DEPTH = 32;
    private static final int MAX_ITERATED = 10_000;

    private final IdentityHashMap<Object, Object> seen = new IdentityHashMap<>();
    private final Consumer<@Nullable Field> lost;
    private @Nullable Field current;

    /** The consumer receives the field, if any, of each difference that may be a cache or a representation. Those do not fail the comparison. */
    PropertyComparison(Consumer<@Nullable Field> lost) {
        this.lost = lost;
    }

    void nameDifferences(Object value, Object copy) {
        if (!same(value, copy, 0)) {
            lost.accept(null);
        }
    }

    @SuppressWarnings("ReferenceEquality")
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
        if (value.getClass() != copy.getClass()) {
            return true;
        }
        if (!sameContent(value, copy, depth)) {
            lost.accept(current);
        }
        return sameFields(value, copy, depth);
    }

    /** Compares what the fields do not show. An iterable without {@code equals} is not iterated, which might consume it. */
    private boolean sameContent(Object value, Object copy, int depth) {
        if (value instanceof AtomicReference<?> one && copy instanceof AtomicReference<?> other) {
            return same(one.get(), other.get(), depth);
        }
        boolean hasEquals = ClassModel.of(value.getClass()).hasEquals();
        if (!ClassModel.isJdk(value.getClass())) {
            return !(hasEquals && value instanceof Iterable<?> one && copy instanceof Iterable<?> other)
                    || sameInAnyOrder(elementsOf(one), elementsOf(other), depth);
        }
        // The equals method of a URL resolves its host, and a StringBuilder serializes its capacity.
        if (value instanceof URL || value instanceof CharSequence) {
            return value.toString().equals(copy.toString());
        }
        return hasEquals ? value.equals(copy) : Arrays.equals(serialized(value), serialized(copy));
    }

    private static byte @Nullable [] serialized(Object value) {
        try {
            return value instanceof Serializable ? SerializationUtils.serialize(value) : null;
        } catch (IllegalArgumentException unserializablePart) {
            return null;
        }
    }

    /** Empty beyond the bound, because a part of an unordered container cannot be compared. */
    private static List<Entry> elementsOf(Iterable<?> container) {
        List<Entry> found = new ArrayList<>();
        for (Object element : container) {
            if (found.size() == MAX_ITERATED) {
                return List.of();
            }
            found.add(new Entry(element, null));
        }
        return List.copyOf(found);
    }

    private boolean sameField(Field field, Object value, Object copy, int depth) {
        Field outer = current;
        current = field;
        boolean same = same(ReflectionUtils.getField(field, value), ReflectionUtils.getField(field, copy), depth);
        current = outer;
        return same;
    }

    private boolean sameFields(Object value, Object copy, int depth) {
        ConvertedClass type = ConvertedClass.of(value);
        if (!type.properties().stream().allMatch(field -> sameField(field, value, copy, depth))) {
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
            if (!otherForm && !sameField(field, value, copy, depth)) {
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
