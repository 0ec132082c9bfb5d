package io.raftify.replication.encoding;

import io.raftify.replication.types.ClassModel;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

    /** An argument that is nested deeper, or has a cycle, is rejected when it is serialized. */
    private static final int MAX_DEPTH = 100;

    private static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            return ClassModel.of(type).treeFields().stream()
                    .filter(Field::trySetAccessible)
                    .sorted(Comparator.comparing(Field::getName))
                    .toList();
        }
    };

    private final Set<Object> path = Collections.newSetFromMap(new IdentityHashMap<>());

    private ValueChecksum() {}

    /** The checksum of a sequence after one more value. */
    public static long append(long checksum, @Nullable Object value) {
        return mix(checksum, new ValueChecksum().of(value));
    }

    private long of(@Nullable Object value) {
        if (value == null || path.size() == MAX_DEPTH || !path.add(value)) {
            return 0;
        }
        long checksum = ofContent(value);
        path.remove(value);
        return checksum;
    }

    private long ofContent(Object value) {
        if (value instanceof Enum<?> constant) {
            return ofText(constant.name());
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
