package io.raftify.replication.encoding.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.TypePositions;
import io.raftify.replication.TypePositions.Position;
import io.raftify.replication.TypePositions.Refused;
import io.raftify.replication.TypePositions.Version;
import io.raftify.replication.encoding.SupportedValues;
import io.raftify.replication.encoding.SupportedValues.Level;
import io.raftify.replication.encoding.SupportedValues.Supported;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.core.ResolvableType;

/** One version of an application stores a value, and the next one declares another type for it. */
@NullMarked
class TypeChangeTests {

    private static final UUID ID = UUID.fromString("550e8400-e29b-41d4-a716-446655440000");
    private static final Instant WITH_MILLIS = Instant.parse("2026-02-28T12:00:00.120Z");

    @ParameterizedTest
    @EnumSource
    void uuidNeverBecomesBase64(Position position) {
        assertThat(wrongCells(position, List.of(supported(ID), supported(ID.toString()))))
                .isEmpty();
    }

    @Tag("extended")
    @Test
    void everyChangeOfAComponentIsExactOrRefusedByName() {
        assertThat(wrongCells(Position.COMPONENT, SupportedValues.all())).isEmpty();
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource
    void everyChangeIsExactOrRefusedByName(Position position) {
        assertThat(wrongCells(position, SupportedValues.all())).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"FIELD", "COMPONENT", "KEY", "STORED_VALUE", "ARGUMENT"})
    void documentedConversionsWork(Position position) throws Refused {
        Map<Object, Object> conversions = new LinkedHashMap<>();
        conversions.put(7, 7L);
        conversions.put(-100L, (byte) -100);
        conversions.put(1L << 60, (double) (1L << 60));
        conversions.put(Long.MAX_VALUE, BigInteger.valueOf(Long.MAX_VALUE));
        conversions.put(700L, new BigDecimal("700"));
        conversions.put(0.1f, (double) 0.1f);
        conversions.put(0.1, new BigDecimal("0.1"));
        conversions.put(new BigDecimal("19.90"), 19.9);
        conversions.put(42L, "42");
        conversions.put(new BigDecimal("1.10"), "1.10");
        conversions.put(true, "true");
        conversions.put('a', "a");
        conversions.put(Level.HIGH, "HIGH");
        conversions.put("LOW", Level.LOW);
        conversions.put(ID.toString(), ID);
        conversions.put("2026-02-28", LocalDate.of(2026, 2, 28));
        conversions.put("12:30", LocalTime.of(12, 30));
        conversions.put("2026-02-28T12:00:00.000Z", Instant.parse("2026-02-28T12:00:00Z"));
        conversions.put(Duration.ofMinutes(90), "PT1H30M");
        conversions.put(WITH_MILLIS, WITH_MILLIS.atOffset(ZoneOffset.UTC));
        conversions.put(WITH_MILLIS.atOffset(ZoneOffset.UTC), WITH_MILLIS);

        for (Map.Entry<Object, Object> each : conversions.entrySet()) {
            Version before = position.declare(supported(each.getKey()).type());
            Version after = position.declare(supported(each.getValue()).type());

            assertThat(after.read(before.write(each.getKey()))).isEqualTo(each.getValue());
        }
    }

    private static Supported supported(Object value) {
        Class<?> type = value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
        return new Supported(ResolvableType.forClass(type), List.of(value));
    }

    private static List<String> wrongCells(Position position, List<Supported> types) {
        Map<Supported, Version> versions = new LinkedHashMap<>();
        types.stream()
                .filter(type -> position.allows(type.type()))
                .forEach(type -> versions.put(type, position.declare(type.type())));
        assertThat(versions).hasSizeGreaterThan(1);
        List<String> wrong = new ArrayList<>();
        versions.forEach((from, before) -> {
            for (Object value : from.values()) {
                TypePositions.Data data;
                try {
                    data = before.write(value);
                } catch (Refused neverStored) {
                    continue;
                }
                Object stored = asStored(before, data, value);
                if (position == Position.ARGUMENT_KEY && !SupportedValues.same(value, stored)) {
                    continue;
                }
                versions.forEach((to, after) -> {
                    String cell = from + " " + SameMeaning.show(stored) + " as " + to;
                    try {
                        Object read = after.read(data);
                        // Keys within a value are stored as text, so 0.1f and 0.1 convert to each other.
                        boolean sameKey = position == Position.ARGUMENT_KEY
                                && String.valueOf(stored).equals(String.valueOf(read));
                        if (!sameKey && !SameMeaning.holds(stored, read)) {
                            wrong.add(cell + " is " + SameMeaning.show(read));
                        } else if (read != null && !SameMeaning.holds(read, after.read(after.write(read)))) {
                            wrong.add(cell + " changes when it is stored again");
                        }
                    } catch (Refused refused) {
                        if (!String.valueOf(refused.getMessage()).contains(TypePositions.NAME)) {
                            wrong.add(cell + " is refused without a name: " + refused.getMessage());
                        }
                    }
                });
            }
        });
        return wrong;
    }

    /** What the first version itself reads, such as a stored BigDecimal key without its scale. */
    private static @Nullable Object asStored(Version version, TypePositions.Data data, Object value) {
        try {
            return version.read(data);
        } catch (Refused refused) {
            throw new AssertionError("The unchanged type refuses " + SameMeaning.show(value), refused);
        }
    }
}
