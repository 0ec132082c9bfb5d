package io.raftify.replication.encoding.change;

import io.raftify.replication.encoding.SupportedValues;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Year;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/** Compares values of different types as an application sees them, without any serializer. */
@NullMarked
final class SameMeaning {

    private SameMeaning() {}

    static boolean holds(@Nullable Object stored, @Nullable Object read) {
        Object one = unwrap(stored);
        Object other = unwrap(read);
        if (one == null || other == null) {
            return one == null && other == null;
        }
        if (one.getClass() == other.getClass() && SupportedValues.same(one, other)) {
            return true;
        }
        if (one instanceof Map<?, ?> left && other instanceof Map<?, ?> right) {
            return inAnyOrder(pairs(left), pairs(right));
        }
        if (isSequence(one) && isSequence(other)) {
            List<?> left = elements(one);
            List<?> right = elements(other);
            return (other instanceof Set<?> || one instanceof Set<?>)
                    ? inAnyOrder(left, right)
                    : left.size() == right.size()
                            && IntStream.range(0, left.size()).allMatch(i -> holds(left.get(i), right.get(i)));
        }
        if (one instanceof Number left && other instanceof Number right) {
            return !Collections.disjoint(values(left, right), values(right, left));
        }
        return !Collections.disjoint(notations(one), notations(other));
    }

    private static @Nullable Object unwrap(@Nullable Object value) {
        if (value instanceof Optional<?> optional) {
            return unwrap(optional.orElse(null));
        }
        if (value instanceof OptionalInt optional) {
            return optional.isPresent() ? optional.getAsInt() : null;
        }
        if (value instanceof OptionalLong optional) {
            return optional.isPresent() ? optional.getAsLong() : null;
        }
        if (value instanceof OptionalDouble optional) {
            return optional.isPresent() ? optional.getAsDouble() : null;
        }
        if (value instanceof SupportedValues.Money
                || value instanceof SupportedValues.Account
                || value instanceof SupportedValues.Fare
                || value instanceof SupportedValues.Attachment) {
            return fieldsInUse(value);
        }
        return value instanceof Year year ? Integer.valueOf(year.getValue()) : value;
    }

    private static Map<String, Object> fieldsInUse(Object object) {
        Map<String, Object> fields = new HashMap<>();
        ReflectionUtils.doWithLocalFields(object.getClass(), field -> {
            field.setAccessible(true);
            Object value = field.get(object);
            if (value != null && !value.equals(0L)) {
                fields.put(field.getName(), value);
            }
        });
        return fields;
    }

    private static List<?> pairs(Map<?, ?> map) {
        return map.entrySet().stream()
                .filter(entry -> entry.getValue() != null && !entry.getValue().equals(0L))
                .map(entry -> List.of(entry.getKey(), entry.getValue()))
                .toList();
    }

    private static boolean inAnyOrder(List<?> left, List<?> right) {
        return left.size() == right.size()
                && left.stream().allMatch(one -> right.stream().anyMatch(other -> holds(one, other)))
                && right.stream().allMatch(other -> left.stream().anyMatch(one -> holds(one, other)));
    }

    private static boolean isSequence(Object value) {
        return value instanceof Collection<?> || value.getClass().isArray();
    }

    private static List<?> elements(Object sequence) {
        return sequence instanceof Collection<?> collection
                ? new ArrayList<>(collection)
                : IntStream.range(0, Array.getLength(sequence))
                        .mapToObj(i -> Array.get(sequence, i))
                        .toList();
    }

    /** The exact value, and beside a BigDecimal also the printed one. */
    private static Set<Object> values(Number number, Number beside) {
        if (!(number instanceof Double || number instanceof Float)) {
            return Set.of(new BigDecimal(number.toString()).stripTrailingZeros());
        }
        Double binary = number.doubleValue();
        if (!Double.isFinite(binary) || binary.equals(-0.0)) {
            return Set.of(binary);
        }
        Set<Object> values = new HashSet<>(Set.of(new BigDecimal(binary).stripTrailingZeros()));
        if (beside instanceof BigDecimal) {
            values.add(new BigDecimal(number.toString()).stripTrailingZeros());
        }
        return Collections.unmodifiableSet(values);
    }

    /** The ways in which the JDK itself writes a value. */
    private static Set<Object> notations(Object value) {
        Set<Object> all = new HashSet<>();
        all.add(value instanceof Enum<?> constant ? constant.name() : value.toString());
        if (value instanceof Float || value instanceof Double) {
            all.add(value.toString().replaceAll("\\.0$", ""));
        }
        if (value instanceof char[] characters) {
            all.add(new String(characters));
        } else if (value instanceof byte[] bytes && bytes.length == 16) {
            ByteBuffer halves = ByteBuffer.wrap(bytes);
            all.add(new UUID(halves.getLong(), halves.getLong()).toString());
        } else if (value instanceof UUID id) {
            all.add(id);
        } else if (value instanceof Locale locale) {
            all.add(locale.toLanguageTag());
        } else if (value instanceof Float number) {
            all.add(Double.toString(number.doubleValue()));
        } else if (value instanceof LocalTime time) {
            all.add(DateTimeFormatter.ISO_LOCAL_TIME.format(time));
        } else if (value instanceof LocalDateTime time) {
            all.add(DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(time));
        } else if (value instanceof OffsetDateTime time) {
            all.add(DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(time));
        } else if (value instanceof ZonedDateTime time) {
            all.add(DateTimeFormatter.ISO_ZONED_DATE_TIME.format(time));
        } else if (value instanceof Instant time && Math.abs(time.getEpochSecond()) < 1L << 50) {
            all.add(time.atOffset(ZoneOffset.UTC).toString());
        }
        return all;
    }

    static String show(@Nullable Object value) {
        String text = ObjectUtils.nullSafeToString(value).replaceAll("[^ -~]", "?");
        return "'" + text.substring(0, Math.min(text.length(), 60)) + "'";
    }
}
