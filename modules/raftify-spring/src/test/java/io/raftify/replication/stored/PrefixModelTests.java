package io.raftify.replication.stored;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftify.node.StateTables;
import io.raftify.replication.StoredMap;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.testing.TestRounds;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.core.ResolvableType;

/** Compares the view of a prefix with a {@code TreeMap} of the matching entries, for each type of component. */
@NullMarked
class PrefixModelTests {

    enum Level {
        LOW,
        LOWER {
            @Override
            public String toString() {
                return "lower";
            }
        },
        HIGH
    }

    record Place(@Nullable String city, int floor) {}

    record Key<T>(
            @Nullable T first, @Nullable T second, @Nullable T third) {}

    record One<T>(@Nullable T first) {}

    record Two<T>(@Nullable T first, @Nullable T second) {}

    /** The values of each type, in ascending order. */
    static Stream<List<?>> components() {
        return Stream.of(
                List.of("", "\0", "a", "a\0", "ab", "a\uffff", "\uffff"),
                List.of(Long.MIN_VALUE, -1L, 255L, 256L, Long.MAX_VALUE),
                List.of(Integer.MIN_VALUE, -1, 0, Integer.MAX_VALUE),
                List.of(Short.MIN_VALUE, (short) 255, Short.MAX_VALUE),
                List.of(Byte.MIN_VALUE, (byte) 0, Byte.MAX_VALUE),
                List.of(Character.MIN_VALUE, 'a', Character.MAX_VALUE),
                List.of(false, true),
                List.of(Double.NEGATIVE_INFINITY, -0.0, 0.0, Double.MAX_VALUE, Double.NaN),
                List.of(-0f, 0f, Float.MAX_VALUE, Float.NaN),
                Stream.of("-1.25", "-1.2", "0", "1", "1.2", "1.25", "12")
                        .map(BigDecimal::new)
                        .toList(),
                Stream.of("-256", "-1", "0", "1", "255", "256")
                        .map(BigInteger::new)
                        .toList(),
                List.of(new UUID(-1, -1), new UUID(0, 0), new UUID(Long.MAX_VALUE, Long.MAX_VALUE)),
                List.of(Level.values()),
                List.of(new Place(null, 1), new Place("a", Integer.MAX_VALUE), new Place("ab", 0)),
                List.of(Instant.MIN, Instant.EPOCH, Instant.MAX),
                List.of(LocalDate.MIN, LocalDate.MAX),
                List.of(LocalDateTime.MIN, LocalDateTime.MAX),
                List.of(LocalTime.MIN, LocalTime.MAX),
                List.of(OffsetDateTime.MIN, OffsetDateTime.MAX),
                List.of(OffsetTime.MIN, OffsetTime.MAX),
                Stream.of("Z", "Etc/GMT", "Etc/GMT0")
                        .map(zone -> Instant.EPOCH.atZone(ZoneId.of(zone)))
                        .toList(),
                List.of(Duration.ofNanos(-1), Duration.ZERO, Duration.ofSeconds(Long.MAX_VALUE)),
                List.of(Year.of(Year.MIN_VALUE), Year.of(Year.MAX_VALUE)),
                List.of(YearMonth.of(2000, 1), YearMonth.of(Year.MAX_VALUE, 12)),
                List.of(MonthDay.of(1, 1), MonthDay.of(12, 31)),
                List.of(ZoneOffset.MAX, ZoneOffset.UTC, ZoneOffset.MIN));
    }

    private static final long SEED = Long.getLong("raftify.test.seed", 1);
    private static final CborFormat CBOR = new CborFormat().forState();

    static {
        System.out.println("PrefixModelTests: -Draftify.test.seed=" + SEED);
    }

    private final Random random = new Random(SEED);
    private final List<@Nullable Object> values = new ArrayList<>();
    private final Comparator<Key<Object>> order = Comparator.<Key<Object>>comparingInt(
                    key -> values.indexOf(key.first()))
            .thenComparingInt(key -> values.indexOf(key.second()))
            .thenComparingInt(key -> values.indexOf(key.third()));
    private final NavigableMap<Key<Object>, Integer> model = new TreeMap<>(order);
    private final StoredMap<Key<Object>, Integer> map = StoredMap.create();

    @ParameterizedTest(name = "{index}")
    @MethodSource("components")
    void mapOfAPlainObjectAgreesWithATreeMap(List<?> components) {
        compareRandomViews(components);
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("components")
    void mapInATableAgreesWithATreeMap(List<?> components) {
        ResolvableType keyType =
                ResolvableType.forClassWithGenerics(Key.class, components.get(0).getClass());
        RowFormat format = new RowFormat(keyType, ResolvableType.forClass(Integer.class), CBOR);
        CommandChanges changes = new CommandChanges(StateAccess.UNSHARED, new MapSnapshots(List.of()));
        changes.begin(false);
        try {
            ((RangeMap<?, ?>) map)
                    .bind(new TableEntries("map", format, changes, MapTable.empty(StateTables.inMemory(), "map")));
            compareRandomViews(components);
        } finally {
            changes.end();
        }
    }

    private void compareRandomViews(List<?> components) {
        values.add(null);
        values.addAll(components);
        for (int round = 0; round < TestRounds.of(15, 100); round++) {
            Key<Object> sample = anyKey();
            int length = 1 + random.nextInt(3);
            NavigableMap<Key<Object>, Integer> view = map.withPrefix(prefixOf(sample, length));
            for (int i = 0; i < 8; i++) {
                Key<Object> key = anyKey();
                assertThat(map.put(key, round)).isEqualTo(model.put(key, round));
                if (!prefixOf(key, length).equals(prefixOf(sample, length))) {
                    assertOutside(view, key);
                }
            }
            assertThat(view.put(sample, -round)).isEqualTo(model.put(sample, -round));
            Key<Object> lowest = filled(sample, length, null);
            Key<Object> highest = filled(sample, length, values.get(values.size() - 1));
            compareNestedViews(view, model.subMap(lowest, true, highest, true));
            assertThat(List.copyOf(map.entrySet())).isEqualTo(List.copyOf(model.entrySet()));
        }
    }

    private static void assertOutside(NavigableMap<Key<Object>, Integer> view, Key<Object> key) {
        assertThat(view.get(key)).isNull();
        assertThat(view.remove(key)).isNull();
        assertThatIllegalArgumentException().isThrownBy(() -> view.put(key, 0));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> view.descendingMap().put(key, 0));
        assertThatIllegalArgumentException().isThrownBy(() -> view.tailMap(key, true));
    }

    private void compareNestedViews(
            NavigableMap<Key<Object>, Integer> view, NavigableMap<Key<Object>, Integer> expected) {
        assertThat(List.copyOf(view.entrySet())).isEqualTo(List.copyOf(expected.entrySet()));
        assertThat(view.size()).isEqualTo(expected.size());
        assertThat(view.isEmpty()).isEqualTo(expected.isEmpty());
        assertThat(view.lastEntry()).isEqualTo(expected.lastEntry());
        Key<Object> probe = anyKey();
        assertThat(view.floorKey(probe)).isEqualTo(expected.floorKey(probe));
        assertThat(view.higherKey(probe)).isEqualTo(expected.higherKey(probe));
        if (expected.isEmpty()) {
            return;
        }
        Key<Object> bound = List.copyOf(expected.keySet()).get(random.nextInt(expected.size()));
        Key<Object> last = expected.lastKey();
        boolean inclusive = random.nextBoolean();
        switch (random.nextInt(8)) {
            case 0 -> compareNestedViews(view.headMap(bound, inclusive), expected.headMap(bound, inclusive));
            case 1 -> compareNestedViews(view.tailMap(bound, inclusive), expected.tailMap(bound, inclusive));
            case 2 ->
                compareNestedViews(
                        view.subMap(bound, true, last, inclusive), expected.subMap(bound, true, last, inclusive));
            case 3 -> assertThat(view.pollFirstEntry()).isEqualTo(expected.pollFirstEntry());
            case 4 -> assertThat(view.pollLastEntry()).isEqualTo(expected.pollLastEntry());
            case 5 -> {
                view.clear();
                expected.clear();
            }
            default -> compareNestedViews(view.descendingMap(), expected.descendingMap());
        }
    }

    private static Object prefixOf(Key<Object> key, int length) {
        return switch (length) {
            case 1 -> new One<>(key.first());
            case 2 -> new Two<>(key.first(), key.second());
            default -> key;
        };
    }

    private static Key<Object> filled(Key<Object> key, int length, @Nullable Object rest) {
        return new Key<>(key.first(), length > 1 ? key.second() : rest, length > 2 ? key.third() : rest);
    }

    private Key<Object> anyKey() {
        return new Key<>(anyValue(), anyValue(), anyValue());
    }

    private @Nullable Object anyValue() {
        return values.get(random.nextInt(values.size()));
    }
}
