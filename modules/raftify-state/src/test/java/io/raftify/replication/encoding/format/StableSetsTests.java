package io.raftify.replication.encoding.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.hash.TreeHash;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.core.ResolvableType;

/** One JVM has one order for each set, so these tests vary what decides it: the order of insertion, and identity hash codes. */
@NullMarked
class StableSetsTests {

    private static final CborFormat FORMAT = new CborFormat();

    private static final List<String> NAMES = List.of("pear", "fig", "apple", "plum", "kiwi", "lime");

    record Names(Set<String> all) {}

    record Days(Set<DayOfWeek> all) {}

    static class Seat {
        int number;
        BigDecimal price = new BigDecimal("12.50");
    }

    record Booking(Seat seat) {}

    record Hall(Collection<Seat> seats, Map<String, Optional<Set<Booking>>> bookings, List<Set<Set<Seat>>> rows) {}

    record Price(int cents) {}

    record NotedPrice(@Nullable String note, int cents) {}

    record Prices(Set<Price> all) {}

    record NotedPrices(Set<NotedPrice> all) {}

    record Shift(int id, DayOfWeek day) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Shift shift && shift.id == id;
        }

        @Override
        public int hashCode() {
            return -id;
        }
    }

    record Shifts(Set<Shift> all) {}

    @Test
    void textsAndConstantsGetTheirNaturalOrder() {
        assertThat(copy(new Names(Set.copyOf(NAMES))).all()).containsExactlyElementsOf(new TreeSet<>(NAMES));
        Set<DayOfWeek> days = new HashSet<>(List.of(DayOfWeek.values()));
        assertThat(copy(new Days(days)).all()).containsExactly(DayOfWeek.values());
        assertThat(copy(new Days(Collections.unmodifiableSet(days))).all()).containsExactly(DayOfWeek.values());
    }

    @Test
    void objectsWithIdentityHashCodesGetOneOrderInEveryPosition() {
        assertThat(plain(hall())).isNotEqualTo(plain(hall()));

        assertThat(stable(hall())).isEqualTo(stable(hall()));
        Hall copy = copy(hall());
        assertThat(copy).usingRecursiveComparison().ignoringCollectionOrder().isEqualTo(hall());
    }

    /** The first hash of a replay record depends only on which bytes a result has. */
    @Test
    void sortingOnlyMovesBytes() {
        Hall hall = hall();

        assertThat(stable(hall)).containsExactlyInAnyOrder(plain(hall));
    }

    @Test
    void newNullableFieldChangesNoOrder() {
        List<Integer> cents = IntStream.range(0, 20).boxed().toList();
        Prices before = new Prices(cents.stream().map(Price::new).collect(Collectors.toUnmodifiableSet()));
        NotedPrices after = new NotedPrices(
                cents.stream().map(each -> new NotedPrice(null, each)).collect(Collectors.toUnmodifiableSet()));

        assertThat(TreeHash.of(stable(after))).isEqualTo(TreeHash.of(stable(before)));
    }

    @Test
    void setsWhoseOrderIsTheSameInEveryJvmKeepTheirBytes() {
        Set<String> descending = new TreeSet<>(Comparator.reverseOrder());
        descending.addAll(NAMES);
        List<DayOfWeek> days = List.of(DayOfWeek.SUNDAY, DayOfWeek.MONDAY, DayOfWeek.FRIDAY);
        List<Object> values = List.of(
                new Names(new HashSet<>(NAMES)),
                new Names(new LinkedHashSet<>(NAMES)),
                new Names(Collections.unmodifiableSet(new LinkedHashSet<>(NAMES))),
                new Names(descending),
                new Days(new LinkedHashSet<>(days)),
                new Prices(IntStream.range(0, 20).mapToObj(Price::new).collect(Collectors.toSet())),
                new Shifts(IntStream.range(0, 20)
                        .mapToObj(id -> new Shift(id, DayOfWeek.MONDAY))
                        .collect(Collectors.toSet())));

        assertThat(values).allSatisfy(value -> assertThat(stable(value)).isEqualTo(plain(value)));
    }

    @Test
    void stateStoresAnImmutableSetInTheOrderOfAResult() {
        Names original = new Names(Set.copyOf(NAMES));
        Set<String> restored = new LinkedHashSet<>();
        StableOrder.inState(original.all()).forEach(name -> restored.add((String) name));

        assertThat(stable(new Names(Collections.unmodifiableSet(restored)))).isEqualTo(stable(original));
    }

    private static Hall hall() {
        Set<Booking> bookings = seats(0).stream().map(Booking::new).collect(Collectors.toSet());
        Set<Set<Seat>> rows = Set.of(seats(100), seats(200), seats(300));
        return new Hall(seats(0), Map.of("today", Optional.of(bookings)), List.of(rows));
    }

    private static Set<Seat> seats(int first) {
        List<Seat> seats = new ArrayList<>();
        for (int number = first; number < first + 12; number++) {
            Seat seat = new Seat();
            seat.number = number;
            seats.add(seat);
        }
        return new HashSet<>(seats);
    }

    private static <T> T copy(T value) {
        return FORMAT.reader(ResolvableType.forInstance(value)).readValue(stable(value));
    }

    private static byte[] stable(Object value) {
        return FORMAT.stableWriter(ResolvableType.forInstance(value), false).apply(value);
    }

    private static byte[] plain(Object value) {
        return FORMAT.writer(ResolvableType.forInstance(value)).writeValueAsBytes(value);
    }
}
