package io.raftify.replication.encoding.exact;

import io.raftify.replication.types.ClassModel;
import io.raftify.replication.types.SealedTypes;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/**
 * A checksum of a sequence of arguments that is equal in every JVM, unlike their hash codes. It ignores the order of sets and maps,
 * and detects mistakes, not forgeries.
 */
public final class ValueChecksum {

    /** An argument that is nested deeper is rejected when it is serialized. */
    private static final int MAX_DEPTH = 100;

    private static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            return ClassModel.of(type).accessibleTreeFields().stream()
                    .sorted(Comparator.comparing(Field::getName))
                    .toList();
        }
    };

    private static final ClassValue<String> SUBTYPES = new ClassValue<>() {
        @Override
        protected String computeValue(Class<?> type) {
            return Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                            .anyMatch(SealedTypes::isSealed)
                    ? SealedTypes.nameOf(type)
                    : "";
        }
    };

    private final IdentityHashMap<Object, Long> done = new IdentityHashMap<>();
    private boolean cyclic;
    private final Set<Object> path = Collections.newSetFromMap(new IdentityHashMap<>());

    private final boolean exact;

    private ValueChecksum(boolean exact) {
        this.exact = exact;
    }

    /** As {@link #append}, but it tells the subtypes of a sealed type apart, and does not depend on how a JDK prints numbers. */
    public static long appendExactly(long checksum, @Nullable Object value) {
        return mix(checksum, new ValueChecksum(true).of(value));
    }

    /** The checksum of a sequence after one more value, as preview 4 computes it. */
    public static long append(long checksum, @Nullable Object value) {
        return mix(checksum, new ValueChecksum(false).of(value));
    }

    /**
     * A checksum of the distinct single values in each field of an object graph. It ignores their order and number, because hash tables and
     * the sharing of immutable objects differ between members.
     */
    public static int ofGraph(@Nullable Object root) {
        record Held(String field, @Nullable Object value) {}
        Map<String, Set<Object>> seen = new HashMap<>();
        Set<Long> found = new HashSet<>();
        Deque<Held> pending = new ArrayDeque<>(List.of(new Held("", root)));
        for (Held next = pending.poll(); next != null; next = pending.poll()) {
            String name = next.field;
            Object value = next.value;
            if (value == null
                    || Differences.isEmptyOptional(value)
                    || !seen.computeIfAbsent(name, none -> Collections.newSetFromMap(new IdentityHashMap<>()))
                            .add(value)) {
                continue;
            }
            Collection<?> contents = Differences.contents(value);
            if (Differences.isScalar(value)) {
                found.add(appendExactly(
                        ofText(name), value instanceof Enum<?> constant ? ClassModel.storedName(constant) : value));
            } else if (ConvertedValues.isConverted(value)) {
                pending.add(new Held(name, ConvertedValues.toStored(value.getClass(), value)));
            } else if (contents != null) {
                contents.forEach(element -> pending.add(new Held(name, element)));
                pending.add(new Held(name, value instanceof Map<?, ?> map ? map.keySet() : null));
            } else if (!ClassModel.isJdk(value.getClass())) {
                FIELDS.get(value.getClass())
                        .forEach(field -> pending.add(
                                new Held(ClassModel.storedName(field), ReflectionUtils.getField(field, value))));
            }
        }
        return Long.hashCode(found.stream().mapToLong(each -> each).sum());
    }

    private long of(@Nullable Object value) {
        // Entities that refer to each other have exponentially many paths.
        cyclic |= path.contains(value);
        Long known = cyclic ? done.get(value) : null;
        if (known != null) {
            return known;
        }
        if (value == null || path.size() == MAX_DEPTH || !path.add(value)) {
            return 0;
        }
        long checksum = ofContent(value);
        String subtype = exact ? SUBTYPES.get(SealedTypes.classOf(value)) : "";
        checksum = subtype.isEmpty() ? checksum : mix(/* checksum= */ ofText(subtype), /* next= */ checksum);
        path.remove(value);
        done.put(value, checksum);
        return checksum;
    }

    private long ofContent(Object value) {
        if (value instanceof Enum<?> constant) {
            return ofText(constant.name());
        } else if (exact && (value instanceof Double || value instanceof Float)) {
            return mix(1, Double.doubleToLongBits(((Number) value).doubleValue()));
        } else if (exact && value instanceof OptionalDouble number && number.isPresent()) {
            return of(number.getAsDouble());
        } else if (ConvertedValues.isConverted(value)
                && !(value instanceof Collection<?> || value instanceof Map<?, ?>)) {
            return of(ConvertedValues.toStored(value.getClass(), value));
        } else if (value instanceof Optional<?> optional) {
            return of(optional.orElse(null));
        } else if (value instanceof Map<?, ?> map) {
            return map.entrySet().stream()
                    .mapToLong(entry -> mix(of(entry.getKey()), of(entry.getValue())))
                    .sum();
        } else if (value instanceof Set<?> set) {
            return set.stream().mapToLong(element -> mix(0, of(element))).sum();
        } else if (value instanceof Collection<?> list) {
            return inOrder(list.stream());
        } else if (value instanceof byte[] bytes) {
            return ofText(new String(bytes, StandardCharsets.ISO_8859_1));
        } else if (value.getClass().isArray()) {
            return inOrder(Stream.of(ObjectUtils.toObjectArray(value)));
        }
        return value.getClass().getName().startsWith("java.")
                ? ofText(value instanceof Date date ? Long.toString(millisOf(date)) : value.toString())
                : inOrder(FIELDS.get(value.getClass()).stream().map(field -> ReflectionUtils.getField(field, value)));
    }

    /** Its text depends on the time zone. */
    @SuppressWarnings("JavaUtilDate")
    private static long millisOf(Date date) {
        return date.getTime();
    }

    private long inOrder(Stream<?> values) {
        return values.mapToLong(this::of).reduce(1, ValueChecksum::mix);
    }

    private static long ofText(String text) {
        return text.chars().asLongStream().reduce(1, ValueChecksum::mix);
    }

    private static long mix(long checksum, long next) {
        return Long.rotateLeft(checksum * 0x9E3779B97F4A7C15L + next + 1, 29) * 0xD6E8FEB86659FD93L;
    }
}
