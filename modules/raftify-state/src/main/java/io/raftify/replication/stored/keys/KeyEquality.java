package io.raftify.replication.stored.keys;

import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/**
 * Finds key types whose own {@code equals} method treats different components as equal. A stored map compares components, so it
 * would miss such a key. The search changes one component at a time, and reports only a pair of keys that proves the mismatch.
 */
@NullMarked
final class KeyEquality {

    private static final List<Object> SAMPLES = List.of(
            "Ab1",
            "Cd2",
            1L,
            2L,
            1,
            2,
            (short) 1,
            (short) 2,
            (byte) 1,
            (byte) 2,
            'a',
            'A',
            true,
            false,
            0.0,
            -0.0,
            1.0,
            0f,
            -0f,
            1f,
            BigDecimal.ONE,
            BigDecimal.TEN,
            BigInteger.ONE,
            BigInteger.TWO,
            new UUID(0, 1),
            new UUID(0, 2),
            Instant.EPOCH,
            Instant.ofEpochSecond(0, 1),
            LocalDate.of(2000, 1, 1),
            LocalDate.of(2000, 1, 2),
            LocalDateTime.MIN,
            LocalDateTime.MIN.plusNanos(1),
            LocalTime.NOON,
            LocalTime.NOON.plusNanos(1),
            Instant.EPOCH.atOffset(ZoneOffset.UTC),
            Instant.EPOCH.atOffset(ZoneOffset.MAX),
            LocalTime.NOON.atOffset(ZoneOffset.UTC),
            LocalTime.NOON.atOffset(ZoneOffset.UTC).withOffsetSameInstant(ZoneOffset.ofHours(1)),
            Instant.EPOCH.atZone(ZoneOffset.UTC),
            Instant.EPOCH.atZone(ZoneOffset.MAX),
            Duration.ofSeconds(1),
            Duration.ofSeconds(1, 1),
            Year.of(2000),
            Year.of(2001),
            YearMonth.of(2000, 1),
            YearMonth.of(2000, 2),
            MonthDay.of(1, 1),
            MonthDay.of(1, 2),
            ZoneOffset.UTC,
            ZoneOffset.MAX);

    private KeyEquality() {}

    /** A key with these components; null if its constructor rejects them. */
    static @Nullable Object sample(Class<?> record, List<@Nullable Object> components) {
        try {
            return Keys.create(Keys.constructor(record), components);
        } catch (IllegalStateException rejected) {
            if (rejected.getCause() != null && rejected.getCause().getCause() instanceof VirtualMachineError error) {
                throw error;
            }
            return null;
        }
    }

    /** Values of a scalar or enum type. */
    static List<?> samplesOf(Class<?> type) {
        return type.isEnum()
                ? Arrays.stream(type.getEnumConstants()).limit(2).toList()
                : SAMPLES.stream()
                        .filter(ClassUtils.resolvePrimitiveIfNecessary(type)::isInstance)
                        .toList();
    }

    /** The mismatch as a clause without values; null if no key that is similar to this one shows any. */
    static @Nullable String problemWith(Object key) {
        List<Field> fields = Keys.components(key.getClass());
        byte[] position = Keys.encode(key);
        for (int i = 0; i < fields.size(); i++) {
            for (Object other : withOtherComponent(key, i)) {
                if (isEqual(key, other) && !Arrays.equals(position, Keys.encode(other))) {
                    return "the equals method of " + key.getClass().getName() + " treats keys with a different '"
                            + fields.get(i).getName()
                            + "' as equal, but a StoredMap compares components and would miss them";
                }
            }
        }
        return null;
    }

    private static boolean isEqual(Object key, Object other) {
        try {
            return key.equals(other);
        } catch (RuntimeException noProof) {
            return false;
        }
    }

    private static List<Object> withOtherComponent(Object key, int index) {
        List<@Nullable Object> components = Keys.valuesOf(key);
        List<Object> others = new ArrayList<>();
        for (Object replacement : similarTo(components.get(index))) {
            components.set(index, replacement);
            Object other = sample(key.getClass(), components);
            if (other != null) {
                others.add(other);
            }
        }
        return others;
    }

    private static List<?> similarTo(@Nullable Object component) {
        if (component instanceof String text) {
            return List.of(
                    text.toUpperCase(Locale.ROOT),
                    text.toLowerCase(Locale.ROOT),
                    text.strip(),
                    text + " ",
                    text + "-",
                    text + "/",
                    text + "1",
                    "0" + text,
                    text.replaceFirst("[0-8]", "9").replaceFirst("[a-y]", "z").replaceFirst("[A-Y]", "Z"));
        }
        if (component != null && ValueClasses.isOrdered(component.getClass())) {
            List<Object> others = new ArrayList<>();
            for (int i = 0; i < Keys.components(component.getClass()).size(); i++) {
                others.addAll(withOtherComponent(component, i));
            }
            return Collections.unmodifiableList(others);
        }
        if (component == null) {
            return List.of();
        }
        return samplesOf(component instanceof Enum<?> constant ? constant.getDeclaringClass() : component.getClass());
    }
}
