package io.raftify.replication.encoding.certain;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;
import org.springframework.util.ClassUtils;

/** The rules for values without parts. Each bound is far from the limits of the readers, and no ordinary value reaches it. */
final class Scalars {

    private static final int MAX_TEXT_LENGTH = 1 << 20;
    private static final int MAX_KEY_LENGTH = 1_000;
    private static final int MAX_DIGITS = 100;
    private static final Instant FIRST_INSTANT = Instant.parse("0001-01-01T00:00:00Z");
    private static final Instant LAST_INSTANT = Instant.parse("9999-12-31T23:59:59.999999999Z");

    private static final Map<Class<?>, Rule> VALUES = Map.ofEntries(
            all(Boolean.class),
            all(Character.class),
            all(Byte.class),
            all(Short.class),
            all(Integer.class),
            all(Long.class),
            all(Float.class),
            all(Double.class),
            all(UUID.class),
            all(Duration.class),
            all(LocalTime.class),
            only(String.class, text -> text.length() <= MAX_TEXT_LENGTH),
            only(BigDecimal.class, Scalars::hasFewDigits),
            only(Instant.class, instant -> !instant.isBefore(FIRST_INSTANT) && !instant.isAfter(LAST_INSTANT)),
            only(LocalDate.class, date -> hasFourDigits(date.getYear())),
            only(LocalDateTime.class, time -> hasFourDigits(time.getYear())),
            only(
                    OffsetDateTime.class,
                    time -> hasFourDigits(time.getYear()) && time.getOffset().getTotalSeconds() % 60 == 0));

    /** A key is written as a text, so it has other rules. An enum is missing, because its map is read as a sorted one. */
    private static final Map<Class<?>, Rule> KEYS = Map.ofEntries(
            all(Integer.class),
            all(Long.class),
            all(UUID.class),
            only(String.class, text -> text.length() <= MAX_KEY_LENGTH));

    private Scalars() {}

    static Rule ruleFor(Class<?> type) {
        return VALUES.getOrDefault(ClassUtils.resolvePrimitiveIfNecessary(type), Rule.UNKNOWN);
    }

    static Rule ruleForKey(Class<?> type) {
        return KEYS.getOrDefault(type, Rule.UNKNOWN);
    }

    private static boolean hasFewDigits(BigDecimal number) {
        return number.scale() >= -MAX_DIGITS && number.scale() <= MAX_DIGITS && number.precision() <= MAX_DIGITS;
    }

    private static boolean hasFourDigits(int year) {
        return year >= 1 && year <= 9999;
    }

    private static Map.Entry<Class<?>, Rule> all(Class<?> type) {
        return Map.entry(type, (value, walk) -> value.getClass() == type);
    }

    private static <T> Map.Entry<Class<?>, Rule> only(Class<T> type, Predicate<T> bound) {
        return Map.entry(type, (value, walk) -> value.getClass() == type && bound.test(type.cast(value)));
    }
}
