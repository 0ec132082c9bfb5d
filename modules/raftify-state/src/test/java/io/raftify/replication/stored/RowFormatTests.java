package io.raftify.replication.stored;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.springframework.core.ResolvableType.forClass;
import static org.springframework.core.ResolvableType.forClassWithGenerics;

import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.encoding.format.CborFormat;
import java.math.BigDecimal;
import java.net.URI;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.core.ResolvableType;

class RowFormatTests {

    private static final CborFormat CBOR = new CborFormat().forState();

    private static RowFormat format(ResolvableType value) {
        return new RowFormat(forClass(Long.class), value, CBOR);
    }

    record Line(String sku, Set<String> options) {
        Line {
            options = Set.copyOf(options);
        }
    }

    record Order(
            @Nullable List<Line> lines, Set<Line> returned, Map<String, Long> fees, Map<DayOfWeek, Line> deliveries) {
        Order {
            lines = lines == null ? null : List.copyOf(lines);
            returned = Set.copyOf(returned);
            fees = fees.isEmpty() ? Map.of() : Map.copyOf(fees);
            deliveries = Map.copyOf(deliveries);
        }

        Order(List<String> names) {
            this(
                    List.of(new Line("second", Set.of()), new Line("first", Set.of("\ud800", "a"))),
                    names.stream()
                            .map(name -> new Line(name, Set.of(names.toArray(String[]::new))))
                            .collect(Collectors.toUnmodifiableSet()),
                    Map.ofEntries(entries(names)),
                    Map.of(DayOfWeek.MONDAY, new Line("a", Set.of()), DayOfWeek.FRIDAY, new Line("b", Set.of())));
        }

        @SuppressWarnings("unchecked")
        private static Map.Entry<String, Long>[] entries(List<String> names) {
            return names.stream().map(name -> Map.entry(name, 1L)).toArray(Map.Entry[]::new);
        }
    }

    @Test
    void equalCollectionsHaveEqualBytes() {
        // These have one hash code, so their order in a set follows the order of insertion.
        List<String> names = List.of("AaAa", "AaBB", "BBAa", "BBBB");
        Order order = new Order(names);
        Order reversed = new Order(IntStream.of(3, 2, 1, 0).mapToObj(names::get).toList());
        assertThat(List.copyOf(reversed.fees().keySet()))
                .isNotEqualTo(List.copyOf(order.fees().keySet()));
        RowFormat format = format(forClass(Order.class));

        assertThat(format.encode(reversed)).isEqualTo(format.encode(order));
        assertThat(format.decode(format.encode(order))).isEqualTo(order);
        assertThat(format.encode(new Order(names.subList(0, 3)))).isNotEqualTo(format.encode(order));
    }

    record Ratios(double plain, Double boxed, float small, OptionalDouble optional) {
        Ratios(long bits) {
            this(
                    Double.longBitsToDouble(bits),
                    Double.longBitsToDouble(bits),
                    (float) Double.longBitsToDouble(bits),
                    OptionalDouble.of(Double.longBitsToDouble(bits)));
        }
    }

    @Test
    void everyNanHasTheSameBytes() {
        RowFormat format = format(forClass(Ratios.class));
        // 0.0 / 0.0 on x86 and on ARM.
        assertThat(format.encode(new Ratios(0xfff8L << 48))).isEqualTo(format.encode(new Ratios(0x7ff8L << 48)));
        assertThat(format.encode(new Ratios(Long.MIN_VALUE))).isNotEqualTo(format.encode(new Ratios(0)));
    }

    /** Otherwise a member that restored its entries from an image would have another digest. */
    @Test
    void decodedValueIsEqualAndHasTheSameBytes() {
        Instant instant = Instant.ofEpochSecond(-1, 5);
        for (Object value : List.of(
                "\udc00",
                '\ud800',
                -0.0,
                0.1f,
                new BigDecimal("0.00"),
                new BigDecimal("1.50E+9"),
                new UUID(1, -1),
                URI.create("a:b%20"),
                Locale.CANADA_FRENCH,
                Locale.ROOT,
                instant,
                Duration.ofNanos(-1),
                OffsetDateTime.ofInstant(instant, ZoneOffset.ofHours(2)),
                instant.atZone(ZoneOffset.UTC),
                instant.atZone(ZoneId.of("UTC")),
                OptionalInt.empty(),
                OptionalDouble.empty(),
                OptionalDouble.of(0.5))) {
            checkRoundTrip(forClass(value.getClass()), value);
        }
        checkRoundTrip(forClassWithGenerics(Optional.class, String.class), Optional.empty());
    }

    private static void checkRoundTrip(ResolvableType type, Object value) {
        RowFormat format = format(type);
        Object decoded = format.decode(format.encode(value));
        assertThat(decoded).isEqualTo(value);
        assertThat(format.encode(decoded)).as("%s", value).isEqualTo(format.encode(value));
    }

    record Next(int number) {
        Next {
            number++;
        }
    }

    record Slot(int day, @Nullable Next next) {}

    @Test
    void keyIsRejectedIfTheConstructorOfAComponentChangesItsOwnOutput() {
        RowFormat format = new RowFormat(forClass(Slot.class), forClass(String.class), CBOR);
        Slot exact = new Slot(1, null);

        assertThat(format.keys().decode(format.row(Map.entry(exact, "")).getKey()))
                .isEqualTo(exact);
        assertThat(catchThrowableOfType(
                        UnfitValueException.class, () -> format.row(Map.entry(new Slot(1, new Next(1)), ""))))
                .hasMessageContaining("constructor");
    }

    record Uncopied(List<String> lines) {}

    record MutableCopy(List<String> lines) {
        MutableCopy {
            lines = new ArrayList<>(lines);
        }
    }

    record SometimesCopied(Set<String> tags) {
        SometimesCopied {
            if (tags.size() > 1) {
                tags = Set.copyOf(tags);
            }
        }
    }

    record Nested(Map<String, List<String>> groups) {
        Nested {
            groups = Map.copyOf(groups);
        }
    }

    record Outer(Optional<Uncopied> inner) {}

    record Ranked(SortedSet<String> names) {}

    record Chain(@Nullable Chain next) {}

    static final class Counter {
        int count;
    }

    @Test
    void mutableValueTypeIsRejectedWithItsFix() {
        Map.of(
                        forClass(Uncopied.class), "Uncopied { lines = List.copyOf(lines); }",
                        forClass(MutableCopy.class), "lines = List.copyOf(lines)",
                        forClass(SometimesCopied.class), "tags = Set.copyOf(tags)",
                        forClass(Nested.class), "an element of the component 'groups' of Nested is mutable",
                        forClass(Outer.class), "'lines' of Uncopied",
                        forClass(Ranked.class), "a List, Set or Map component",
                        forClass(Chain.class), "contains itself",
                        forClass(Counter.class), "the field 'count' of Counter is mutable",
                        forClass(int[].class), "a List, Set or Map component",
                        forClassWithGenerics(List.class, String.class), "Use a record")
                .forEach((type, advice) -> {
                    UnfitMapException unfit = catchThrowableOfType(UnfitMapException.class, () -> format(type));
                    assertThat(unfit).as("%s", type).isNotNull();
                    assertThat(unfit.getMessage() + " " + unfit.fix()).contains(advice);
                });
    }
}
