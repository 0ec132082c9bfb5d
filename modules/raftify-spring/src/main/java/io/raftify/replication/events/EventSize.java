package io.raftify.replication.events;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.ConcurrentModificationException;
import java.util.Currency;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Estimates with a short walk whether an event is small. The sizes are those of a JVM without compressed pointers. An object of an
 * unknown type counts as large. The walk runs no code of the application.
 */
@NullMarked
final class EventSize {

    private static final int MAX_OBJECTS = 64;
    private static final int LIMIT_BYTES = 1024;

    private static final int HEADER_BYTES = 16;
    private static final int FIELD_BYTES = 8;
    private static final int ARRAY_BYTES = 24;

    /** A text, a big number or a list, with the header of its array. */
    private static final int WRAPPED_ARRAY_BYTES = 64;

    /** A node of a map or set with its part of the table, or the empty table. */
    private static final int NODE_BYTES = 96;

    /** A {@code LocalDateTime} with its parts. */
    private static final int LOCAL_TIME_BYTES = 80;

    /** A {@code ZonedDateTime} with its parts. The rules of a zone are shared. */
    private static final int ZONED_TIME_BYTES = 256;

    /** A {@code URI} or a {@code Locale} with its parts, but without their characters. */
    private static final int PARSED_TEXT_BYTES = 384;

    /** Such an object keeps its text, its parts, and their decoded forms. */
    private static final int COPIES_OF_PARSED_TEXT = 3;

    private static final Pattern ZONED_TIMES = Pattern.compile("java\\.time\\.(Offset|Zoned)(Date)?Time");

    /** These have at most 16 bytes of fields, and refer to no other object. */
    private static final Pattern SCALARS =
            Pattern.compile("java\\.time\\.(Instant|Duration|Period|LocalDate|LocalTime|Year|YearMonth|MonthDay)"
                    + "|java\\.util\\.(UUID|Optional(Int|Long|Double))");

    /**
     * These are no views of other containers. Their spare capacity is invisible, but an event is a fresh copy, whose capacity follows its
     * size.
     */
    private static final Pattern LISTS = Pattern.compile(
            "java\\.util\\.(ArrayList|Arrays\\$ArrayList|ImmutableCollections\\$List(12|N)|Collections\\$(Empty|Singleton)List)");

    private static final Pattern SETS_AND_MAPS =
            Pattern.compile("java\\.util\\.((Linked)?Hash|Collections\\$(Empty|Singleton))(Set|Map)"
                    + "|java\\.util\\.ImmutableCollections\\$(Set|Map)(1|12|N)");

    /** Adds the size of one object to the walk, and the objects that it refers to. */
    private interface Measure {
        void add(Object object, EventSize walk);
    }

    private static final ClassValue<Measure> MEASURES = new ClassValue<>() {
        @Override
        protected Measure computeValue(Class<?> type) {
            return measureOf(type);
        }
    };

    private static final Measure UNKNOWN = fixed(LIMIT_BYTES);

    private final List<Object> found = new ArrayList<>();
    private long bytes;

    private EventSize() {}

    /** Returns the estimated bytes that the event keeps alive; empty if it may be large. */
    static OptionalInt ifSmall(Object event) {
        EventSize walk = new EventSize();
        walk.follow(event);
        try {
            for (int next = 0; next < walk.found.size() && walk.isSmall(); next++) {
                Object object = walk.found.get(next);
                MEASURES.get(object.getClass()).add(object, walk);
            }
        } catch (ConcurrentModificationException sharedWithAnotherThread) {
            return OptionalInt.empty();
        }
        return walk.isSmall() ? OptionalInt.of((int) walk.bytes) : OptionalInt.empty();
    }

    private boolean isSmall() {
        return bytes < LIMIT_BYTES && found.size() <= MAX_OBJECTS;
    }

    @SuppressWarnings("ReferenceEquality")
    private void follow(@Nullable Object object) {
        if (object == null || !isSmall()) {
            return;
        }
        for (Object known : found) {
            if (known == object) {
                return;
            }
        }
        found.add(object);
    }

    private void addElements(Collection<?> elements, int bytesOfEach) {
        bytes += (long) elements.size() * bytesOfEach;
        if (isSmall()) {
            elements.forEach(this::follow);
        }
    }

    private static Measure measureOf(Class<?> type) {
        if (Enum.class.isAssignableFrom(type) || type == Currency.class) {
            // Its class keeps it alive anyway.
            return fixed(0);
        }
        if (type.isArray()) {
            return ofArray(type.getComponentType());
        }
        return isOfJdk(type) ? ofJdk(type) : ofFields(type);
    }

    private static Measure ofArray(Class<?> component) {
        if (component.isPrimitive()) {
            int bytesOfEach = component == byte.class ? 1 : FIELD_BYTES;
            return (array, walk) ->
                    walk.bytes += ARRAY_BYTES + FIELD_BYTES + (long) Array.getLength(array) * bytesOfEach;
        }
        return (array, walk) -> {
            walk.bytes += ARRAY_BYTES;
            walk.addElements(Arrays.asList((Object[]) array), FIELD_BYTES);
        };
    }

    /** The fields of the JDK's classes cannot be read. */
    private static Measure ofJdk(Class<?> type) {
        String name = type.getName();
        if (ClassUtils.isPrimitiveWrapper(type)) {
            return fixed(HEADER_BYTES + FIELD_BYTES);
        } else if (SCALARS.matcher(name).matches()) {
            return fixed(HEADER_BYTES + 2 * FIELD_BYTES);
        } else if (type == LocalDateTime.class) {
            return fixed(LOCAL_TIME_BYTES);
        } else if (ZONED_TIMES.matcher(name).matches() || ZoneId.class.isAssignableFrom(type)) {
            return fixed(ZONED_TIME_BYTES);
        } else if (type == String.class) {
            return (text, walk) ->
                    walk.bytes += WRAPPED_ARRAY_BYTES + (long) ((String) text).length() * Character.BYTES;
        } else if (type == URI.class || type == Locale.class) {
            return (parsed, walk) -> walk.bytes +=
                    PARSED_TEXT_BYTES + (long) parsed.toString().length() * Character.BYTES * COPIES_OF_PARSED_TEXT;
        } else if (type == BigInteger.class) {
            return (number, walk) ->
                    walk.bytes += WRAPPED_ARRAY_BYTES + FIELD_BYTES + ((BigInteger) number).bitLength() / Byte.SIZE;
        } else if (type == BigDecimal.class) {
            return (number, walk) -> walk.addDecimal((BigDecimal) number);
        } else if (type == Optional.class) {
            return (optional, walk) -> {
                walk.bytes += HEADER_BYTES + FIELD_BYTES;
                walk.follow(((Optional<?>) optional).orElse(null));
            };
        } else if (LISTS.matcher(name).matches()) {
            return (list, walk) -> walk.addList((List<?>) list);
        } else if (SETS_AND_MAPS.matcher(name).matches()) {
            return (container, walk) -> walk.addSetOrMap(container);
        } else if (type == TreeMap.class || type == TreeSet.class) {
            return (container, walk) -> {
                walk.follow(
                        container instanceof TreeMap<?, ?> map
                                ? map.comparator()
                                : ((TreeSet<?>) container).comparator());
                walk.addSetOrMap(container);
            };
        }
        return UNKNOWN;
    }

    /** A decimal also caches its text, which has fewer characters than half its bits, and a sign, a point and an exponent. */
    private void addDecimal(BigDecimal number) {
        BigInteger digits = number.unscaledValue();
        bytes += 2 * WRAPPED_ARRAY_BYTES + digits.bitLength() / 2;
        follow(digits);
    }

    /** An {@code ArrayList} begins with ten slots, and grows by half. */
    private void addList(List<?> list) {
        bytes += WRAPPED_ARRAY_BYTES + 10 * FIELD_BYTES;
        addElements(list, FIELD_BYTES * 3 / 2);
    }

    private void addSetOrMap(Object container) {
        bytes += 3 * NODE_BYTES;
        if (container instanceof Map<?, ?> map) {
            addElements(map.keySet(), NODE_BYTES);
            addElements(map.values(), 0);
        } else {
            addElements((Collection<?>) container, NODE_BYTES);
        }
    }

    private static Measure ofFields(Class<?> type) {
        List<Field> fields = new ArrayList<>();
        try {
            for (Class<?> level = type; level != Object.class && level != Record.class; level = level.getSuperclass()) {
                if (isOfJdk(level)) {
                    return UNKNOWN;
                }
                Arrays.stream(level.getDeclaredFields())
                        .filter(field -> !Modifier.isStatic(field.getModifiers()))
                        .forEach(fields::add);
            }
        } catch (LinkageError optionalDependency) {
            return UNKNOWN;
        }
        List<Field> references =
                fields.stream().filter(field -> !field.getType().isPrimitive()).toList();
        if (!references.stream().allMatch(Field::trySetAccessible)) {
            return UNKNOWN;
        }
        int ownBytes = HEADER_BYTES + fields.size() * FIELD_BYTES;
        return (object, walk) -> {
            walk.bytes += ownBytes;
            references.forEach(field -> walk.follow(ReflectionUtils.getField(field, object)));
        };
    }

    private static Measure fixed(int bytes) {
        return (object, walk) -> walk.bytes += bytes;
    }

    @SuppressWarnings("ReferenceEquality")
    private static boolean isOfJdk(Class<?> type) {
        return type.getClassLoader() == null || type.getClassLoader() == ClassLoader.getPlatformClassLoader();
    }
}
