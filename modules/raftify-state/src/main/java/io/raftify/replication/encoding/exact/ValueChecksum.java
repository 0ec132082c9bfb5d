package io.raftify.replication.encoding.exact;

import io.raftify.replication.types.ClassModel;
import io.raftify.replication.types.SealedTypes;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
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

    /** By class, because the JVM needs long to find that an object lacks an interface. */
    private static final ClassValue<Kind> KINDS = new ClassValue<>() {
        @Override
        protected Kind computeValue(Class<?> type) {
            if (Map.class.isAssignableFrom(type)) {
                return Kind.MAP;
            } else if (Collection.class.isAssignableFrom(type)) {
                return Set.class.isAssignableFrom(type) ? Kind.SET : Kind.LIST;
            } else if (type.isArray()) {
                return Kind.ARRAY;
            }
            return type.getName().startsWith("java.") ? Kind.JDK_VALUE : Kind.OBJECT;
        }
    };

    private enum Kind {
        MAP,
        SET,
        LIST,
        ARRAY,
        JDK_VALUE,
        OBJECT
    }

    /**
     * Both checksums of a value or a sequence.
     *
     * @param former as preview 4 computes it
     * @param exact tells the subtypes of a sealed type apart, and does not depend on how a JDK prints numbers
     * @since 0.1.0
     */
    public record Sums(long former, long exact) {

        /** Of an empty sequence. */
        public static final Sums ZERO = new Sums(0, 0);

        private static Sums both(long checksum) {
            return new Sums(checksum, checksum);
        }

        private Sums followedBy(Sums next) {
            return new Sums(mix(former, next.former), mix(exact, next.exact));
        }

        private Sums plus(Sums other) {
            return new Sums(former + other.former, exact + other.exact);
        }
    }

    private final List<Object> path = new ArrayList<>();
    private final boolean needsFormer;

    /** Null in the first attempt, which ends at a cycle. Most values have none, and need no table. */
    private @Nullable IdentityHashMap<Object, Sums> done;

    private boolean cyclic;

    private ValueChecksum(boolean needsFormer) {
        this.needsFormer = needsFormer;
    }

    /** As {@link #append}, for {@link Sums#exact} alone. */
    public static long appendExactly(long checksum, @Nullable Object value) {
        return mix(checksum, new ValueChecksum(false).ofRoot(value).exact);
    }

    /** The checksums of a sequence after one more value. */
    public static Sums append(Sums checksums, @Nullable Object value) {
        return checksums.followedBy(new ValueChecksum(true).ofRoot(value));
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

    private Sums ofRoot(@Nullable Object value) {
        Sums sums = of(value);
        if (!cyclic) {
            return sums;
        }
        cyclic = false;
        done = new IdentityHashMap<>();
        return of(value);
    }

    private Sums of(@Nullable Object value) {
        boolean onPath = isOnPath(value);
        cyclic |= onPath;
        if (cyclic) {
            // Entities that refer to each other have exponentially many paths.
            Sums known = done == null ? Sums.ZERO : done.get(value);
            if (known != null) {
                return known;
            }
        }
        if (value == null || path.size() == MAX_DEPTH || onPath) {
            return Sums.ZERO;
        }
        path.add(value);
        Sums sums = ofContent(value);
        path.remove(path.size() - 1);
        String subtype = SUBTYPES.get(SealedTypes.classOf(value));
        if (!subtype.isEmpty()) {
            sums = new Sums(sums.former, mix(ofText(subtype), sums.exact));
        }
        if (done != null) {
            done.put(value, sums);
        }
        return sums;
    }

    @SuppressWarnings("ReferenceEquality")
    private boolean isOnPath(@Nullable Object value) {
        for (int i = 0; i < path.size(); i++) {
            if (path.get(i) == value) {
                return true;
            }
        }
        return false;
    }

    private Sums ofContent(Object value) {
        if (value instanceof Enum<?> constant) {
            return Sums.both(ofText(constant.name()));
        } else if (value instanceof Double || value instanceof Float) {
            return ofFloatingPoint(value, mix(1, Double.doubleToLongBits(((Number) value).doubleValue())));
        } else if (value instanceof OptionalDouble number && number.isPresent()) {
            return ofFloatingPoint(value, of(number.getAsDouble()).exact);
        } else if (ConvertedValues.isConverted(value)
                && !(value instanceof Collection<?> || value instanceof Map<?, ?>)) {
            return of(ConvertedValues.toStored(value.getClass(), value));
        } else if (value instanceof Optional<?> optional) {
            return of(optional.orElse(null));
        } else if (value instanceof byte[] bytes) {
            return Sums.both(ofText(new String(bytes, StandardCharsets.ISO_8859_1)));
        }
        return switch (KINDS.get(value.getClass())) {
            case MAP -> ofMap((Map<?, ?>) value);
            case SET -> ofSet((Set<?>) value);
            case LIST -> inOrder((Collection<?>) value);
            case ARRAY -> inOrder(Arrays.asList(ObjectUtils.toObjectArray(value)));
            case JDK_VALUE ->
                Sums.both(ofText(value instanceof Date date ? Long.toString(millisOf(date)) : value.toString()));
            case OBJECT -> ofFields(value);
        };
    }

    /** Printing such a number is slow, and only the former checksum needs it. */
    private Sums ofFloatingPoint(Object number, long exact) {
        return new Sums(needsFormer ? ofText(number.toString()) : 0, exact);
    }

    /** Its text depends on the time zone. */
    @SuppressWarnings("JavaUtilDate")
    private static long millisOf(Date date) {
        return date.getTime();
    }

    private Sums ofMap(Map<?, ?> map) {
        Sums sums = Sums.ZERO;
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            sums = sums.plus(of(entry.getKey()).followedBy(of(entry.getValue())));
        }
        return sums;
    }

    private Sums ofSet(Set<?> set) {
        Sums sums = Sums.ZERO;
        for (Object element : set) {
            sums = sums.plus(Sums.ZERO.followedBy(of(element)));
        }
        return sums;
    }

    private Sums inOrder(Collection<?> elements) {
        Sums sums = Sums.both(1);
        for (Object element : elements) {
            sums = sums.followedBy(of(element));
        }
        return sums;
    }

    private Sums ofFields(Object object) {
        Sums sums = Sums.both(1);
        for (Field field : FIELDS.get(object.getClass())) {
            sums = sums.followedBy(of(ReflectionUtils.getField(field, object)));
        }
        return sums;
    }

    private static long ofText(String text) {
        long checksum = 1;
        for (int i = 0; i < text.length(); i++) {
            checksum = mix(checksum, text.charAt(i));
        }
        return checksum;
    }

    private static long mix(long checksum, long next) {
        return Long.rotateLeft(checksum * 0x9E3779B97F4A7C15L + next + 1, 29) * 0xD6E8FEB86659FD93L;
    }
}
