package io.raftify.replication.encoding.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.raftify.replication.CompiledApp;
import io.raftify.replication.TypePositions;
import io.raftify.replication.TypePositions.Position;
import io.raftify.replication.TypePositions.Refused;
import io.raftify.replication.outcome.ExceptionFields;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.core.ResolvableType;

/** A value becomes a class with one field in the next version, and a plain value again in a rollback. */
@Tag("extended")
@NullMarked
class WrapperChangeTests {

    record License(String number) {}

    record Cents(int value) {}

    record Price(Cents net) {}

    record Id<T>(T value) {}

    record Tags(List<String> names) {
        Tags {
            names = List.copyOf(names);
        }
    }

    static final class Money {
        @Nullable Integer value;

        Money() {}

        Money(@Nullable Integer amount) {
            value = amount;
        }
    }

    record Email(String address) {
        Email {
            address = address.toLowerCase(Locale.ROOT);
        }
    }

    record Positive(int value) {
        Positive {
            if (value <= 0) {
                throw new IllegalArgumentException("secret " + value);
            }
        }
    }

    record Range(int from, int to) {}

    record Stock(Map<String, Integer> items) {
        Stock {
            items = Map.copyOf(items);
        }
    }

    record Numbers(List<Integer> all) {}

    record Count(int items) {}

    record Fare(
            @Nullable Cents tip,
            Cents price,
            int seats,
            Map<String, License> drivers,
            @Nullable Fare next) {}

    record PlainFare(
            @Nullable Integer tip,
            Integer price,
            int seats,
            Map<String, String> drivers,
            @Nullable PlainFare next) {}

    record Basket(Cents price, Map<String, Integer> items) {
        Basket {
            items = Map.copyOf(items);
        }
    }

    record PlainBasket(int price, int items) {}

    sealed interface Payment {}

    record Card(String number) implements Payment {}

    private record Typed(ResolvableType type, Object value) {
        Typed(Object value, Class<?>... arguments) {
            this(ResolvableType.forClassWithGenerics(value.getClass(), arguments), value);
        }
    }

    private static final UUID ID = new UUID(1, 2);

    @TempDir
    Path directory;

    private static @Nullable Object convert(Position position, Typed from, ResolvableType to) throws Refused {
        return position.declare(to).read(position.declare(from.type).write(from.value));
    }

    private static Typed list(Class<?> element, Object... values) {
        return new Typed(ResolvableType.forClassWithGenerics(List.class, element), new ArrayList<>(List.of(values)));
    }

    @ParameterizedTest
    @EnumSource
    void valueGainsAndLosesAWrapper(Position position) throws Refused {
        List<List<Typed>> pairs = List.of(
                List.of(new Typed("AB1"), new Typed(new License("AB1"))),
                List.of(new Typed(700), new Typed(new Cents(700))),
                List.of(new Typed(700L), new Typed(new Cents(700))),
                List.of(new Typed(700), new Typed(new Price(new Cents(700)))),
                List.of(new Typed(700), new Typed(new Money(700))),
                List.of(new Typed(ID), new Typed(new Id<>(ID), UUID.class)),
                List.of(new Typed(DayOfWeek.MONDAY), new Typed(new Id<>(DayOfWeek.MONDAY), DayOfWeek.class)),
                List.of(new Typed(new BigDecimal("1.5")), new Typed(new Id<>(new BigDecimal("1.5")), BigDecimal.class)),
                List.of(
                        new Typed(Optional.of(700), Integer.class),
                        new Typed(Optional.of(new Money(700)), Money.class)),
                List.of(list(String.class, "a", "b"), new Typed(new Tags(List.of("a", "b")))),
                List.of(list(Integer.class, 1, 2), list(Money.class, new Money(1), new Money(2))));
        int converted = 0;
        for (List<Typed> pair : pairs) {
            // As the key within an argument, a wrapper needs a graph, which the test of a running member covers.
            boolean key = position == Position.ARGUMENT_KEY;
            Typed plain = pair.get(0);
            Typed wrapped = pair.get(1);
            if (position.allows(plain.type) && (key || position.allows(wrapped.type))) {
                assertThat(new Object[] {convert(position, plain, wrapped.type)})
                        .usingRecursiveComparison()
                        .isEqualTo(new Object[] {wrapped.value});
                assertThat(key ? plain.value : convert(position, wrapped, plain.type))
                        .isEqualTo(plain.value);
                converted++;
            }
        }
        assertThat(converted).isGreaterThanOrEqualTo(7);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "ARGUMENT_KEY")
    void changeThatLosesSomethingIsRefusedByName(Position position) {
        Map<Typed, Class<?>> changes = Map.of(
                new Typed("Ann@example.com"), Email.class,
                new Typed(-7), Positive.class,
                new Typed(1L << 40), Cents.class,
                new Typed(ID), License.class,
                new Typed(7), Range.class,
                new Typed(new Range(1, 2)), Integer.class,
                new Typed(new Id<>(1L << 40), Long.class), Integer.class);
        changes.forEach((from, to) -> assertThatExceptionOfType(Refused.class)
                .as("%s as %s", from, to)
                .isThrownBy(() -> convert(position, from, ResolvableType.forClass(to)))
                .withMessageContaining(TypePositions.NAME));
    }

    @ParameterizedTest
    @EnumSource(names = {"FIELD", "ELEMENT", "STORED_VALUE", "ARGUMENT", "RESULT"})
    void mapWithOneEntryNeverLosesItsKey(Position position) {
        Map<String, Integer> apples = new LinkedHashMap<>(Map.of("apples", 3));
        ResolvableType counts = ResolvableType.forClassWithGenerics(Map.class, String.class, Integer.class);
        Typed maps =
                new Typed(ResolvableType.forClassWithGenerics(List.class, counts), new ArrayList<>(List.of(apples)));
        List<Map.Entry<Typed, ResolvableType>> changes = List.of(
                Map.entry(new Typed(counts, apples), ResolvableType.forClass(Integer.class)),
                Map.entry(new Typed(counts, apples), ResolvableType.forClass(AtomicInteger.class)),
                Map.entry(new Typed(new Stock(apples)), ResolvableType.forClass(Integer.class)),
                Map.entry(new Typed(new Stock(apples)), ResolvableType.forClass(Count.class)),
                Map.entry(new Typed(new Basket(new Cents(7), apples)), ResolvableType.forClass(PlainBasket.class)),
                Map.entry(maps, list(Integer.class).type),
                Map.entry(maps, ResolvableType.forClassWithGenerics(Id.class, list(Integer.class).type)),
                Map.entry(maps, ResolvableType.forClass(Numbers.class)));

        assertThat(changes)
                .filteredOn(change -> position.allows(change.getKey().type) && position.allows(change.getValue()))
                .hasSizeGreaterThanOrEqualTo(3)
                .allSatisfy(change -> assertThatExceptionOfType(Refused.class)
                        .isThrownBy(() -> convert(position, change.getKey(), change.getValue()))
                        .withMessageContaining(TypePositions.NAME)
                        .withMessageNotContaining("apples"));
    }

    record CountedStock(Count items) {}

    @ParameterizedTest
    @EnumSource(names = {"STORED_VALUE", "ARGUMENT"})
    void mapBecomesAClassOnlyIfEveryKeyIsAField(Position position) throws Refused {
        ResolvableType counted = ResolvableType.forClass(CountedStock.class);
        Typed matching = new Typed(new Stock(Map.of("items", 3)));

        assertThat(convert(position, matching, counted)).isEqualTo(new CountedStock(new Count(3)));
        assertThat(convert(position, new Typed(new CountedStock(new Count(3))), matching.type))
                .isEqualTo(matching.value);
        assertThat(List.of(Map.of("apples", 3), Map.of("apples", 0), Map.of("items", 3, "apples", 0)))
                .allSatisfy(items -> assertThatExceptionOfType(Refused.class)
                        .isThrownBy(() -> convert(position, new Typed(new Stock(items)), counted)));
    }

    @ParameterizedTest
    @EnumSource(names = {"ARGUMENT", "RESULT"})
    void severalFieldsLoseTheirWrappersAlthoughOneIsNull(Position position) throws Refused {
        Fare last = new Fare(null, new Cents(1), 1, Map.of(), null);
        Fare fare = new Fare(null, new Cents(7), 2, Map.of("ann", new License("AB1")), last);

        assertThat(convert(position, new Typed(fare), ResolvableType.forClass(PlainFare.class)))
                .isEqualTo(new PlainFare(null, 7, 2, Map.of("ann", "AB1"), new PlainFare(null, 1, 1, Map.of(), null)));
    }

    @ParameterizedTest
    @EnumSource(names = {"FIELD", "ELEMENT", "STORED_VALUE"})
    void storedMapWithOneEntryIsNoWrapper(Position position) {
        assertThatExceptionOfType(Refused.class)
                .isThrownBy(() -> convert(
                        position, new Typed(new Stock(Map.of("apples", 3))), ResolvableType.forClass(Count.class)))
                .withMessageContaining("Count.items");
    }

    @ParameterizedTest
    @EnumSource(names = {"FIELD", "ARGUMENT", "RESULT"})
    void subtypeIsNoListOfWrappers(Position position) {
        Typed card = new Typed(ResolvableType.forClass(Payment.class), new Card("4111"));

        assertThatExceptionOfType(Refused.class).isThrownBy(() -> convert(position, card, list(String.class).type));
    }

    @ParameterizedTest
    @EnumSource(names = {"FIELD", "ARGUMENT", "RESULT"})
    void emptyWrapperBecomesNullButNeverZero(Position position) throws Refused {
        Typed empty = new Typed(new Money(null));

        assertThat(convert(position, empty, ResolvableType.forClass(Integer.class)))
                .isNull();
        assertThatExceptionOfType(Refused.class)
                .isThrownBy(() -> convert(position, empty, ResolvableType.forClass(int.class)));
    }

    @SuppressWarnings("serial")
    static final class MissingItems extends RuntimeException {
        Map<String, Integer> items = Map.of("apples", 3);
    }

    static final class MissingCount extends RuntimeException {
        private static final long serialVersionUID = 1L;

        int items;
    }

    @Test
    void mapInAnExceptionNeverLosesItsKey() {
        var written = ExceptionFields.write(new MissingItems(), 4);

        assertThat(ExceptionFields.create(MissingItems.class, null, null, written))
                .isNotNull();
        assertThat(ExceptionFields.create(MissingCount.class, null, null, written))
                .isNull();
    }

    @Test
    void wrappersThatWouldBecomeOneKeyAreRefused() {
        Typed both = new Typed(
                ResolvableType.forClassWithGenerics(Set.class, Money.class),
                Stream.of(1, 1).map(Money::new).collect(Collectors.toSet()));

        assertThatExceptionOfType(Refused.class)
                .isThrownBy(() ->
                        convert(Position.FIELD, both, ResolvableType.forClassWithGenerics(Set.class, Integer.class)));
    }

    /** {@code tip} is a {@code Money} in both versions, and shares its object with {@code price} where it can. */
    private CompiledApp rides(String type, String create) throws IOException {
        return new CompiledApp(directory, """
                static class Money {
                    Integer value;
                    private Money(Integer amount) { value = amount; }
                    Money() {}
                    public String toString() { return "$" + value; }
                }
                static class Ride {
                    TYPE price; TYPE unset; Money tip; Ride next;
                    static void drive(Rides rides) {
                        Ride ride = new Ride();
                        ride.price = CREATE(7);
                        ride.tip = (Object) ride.price instanceof Money same ? same : new Money(7);
                        ride.next = ride;
                        rides.add(ride, new LinkedHashMap<>(Map.of(CREATE(1), CREATE(2))));
                    }
                }
                public static class Rides {
                    @ReplicatedState final List<Ride> rides = new ArrayList<>();
                    @ReplicatedState final Map<TYPE, TYPE> fees = new LinkedHashMap<>();
                    @ReplicatedCommand("add") public void add(Ride ride, Map<TYPE, TYPE> more) { rides.add(ride); fees.putAll(more); }
                    @ReplicatedQuery public String show() {
                        return rides.stream().map(each -> each.price + " " + each.unset + " " + each.tip + " " + (each.next == each)).toList() + " " + fees;
                    }
                }
                """.replace("TYPE", type).replace("CREATE", create));
    }

    private static void assertReads(CompiledApp writer, CompiledApp reader, String expected) {
        AtomicReference<byte[]> snapshot = new AtomicReference<>();
        List<byte[]> entries = new ArrayList<>();
        writer.run("Rides", member -> {
            writer.call("Ride", "drive", member.bean());
            snapshot.set(member.node().writeSnapshot());
            entries.addAll(member.node().entries());
        });
        reader.run("Rides", member -> {
            member.node().restore(snapshot.get());
            assertThat(member.call("show")).isEqualTo(expected);
        });
        reader.run("Rides", member -> {
            entries.forEach(entry -> member.node().arrives(entry).join());
            assertThat(member.call("show")).isEqualTo(expected);
        });
    }

    @Test
    void memberConvertsGraphsInItsSnapshotAndInItsLog() throws IOException {
        CompiledApp plain = rides("Integer", "Integer.valueOf");
        CompiledApp wrapped = rides("Money", "new Money");

        assertReads(plain, wrapped, "[$7 null $7 true] {$1=$2}");
        assertReads(wrapped, plain, "[7 null $7 true] {1=2}");
    }

    private CompiledApp wide(String type) throws IOException {
        String fields =
                IntStream.range(0, 300).mapToObj(i -> "String other" + i + ";").collect(Collectors.joining());
        return new CompiledApp(directory, """
                static class Driver { %s %s license = null; }
                public static class Drivers {
                    @ReplicatedState final Map<Long, Driver> all = new HashMap<>();
                    @ReplicatedCommand("add") public void add() {
                        all.put(1L, new Driver());
                        all.get(1L).license = (%2$s) (Object) "AB1";
                    }
                }
                """.formatted(fields, type));
    }

    @Test
    void refusalNamesTheChangedFieldAndOmitsTheOthers() throws IOException {
        AtomicReference<byte[]> snapshot = new AtomicReference<>();
        wide("String").run("Drivers", member -> {
            member.call("add");
            snapshot.set(member.node().writeSnapshot());
        });

        wide("Long")
                .run(
                        "Drivers",
                        member -> assertThatIOException()
                                .isThrownBy(() -> member.node().restore(snapshot.get()))
                                .withMessageStartingWith("The field 'all' of bean ")
                                .withMessageContainingAll(
                                        "Driver.license was java.lang.String and is java.lang.Long", "add a field")
                                .withMessageNotContaining("other1")
                                .satisfies(refusal ->
                                        assertThat(refusal.getMessage()).hasSizeLessThan(600)));
    }
}
