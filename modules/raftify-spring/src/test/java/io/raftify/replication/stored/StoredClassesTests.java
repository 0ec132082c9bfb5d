package io.raftify.replication.stored;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.springframework.core.ResolvableType.forClass;
import static org.springframework.core.ResolvableType.forClassWithGenerics;

import io.raftify.node.StateTables;
import io.raftify.replication.StoredIndex;
import io.raftify.replication.StoredMap;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.stored.keys.Keys;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.ResolvableType;

/** Immutable classes and bytes in a stored map, which behaves in a table as it does in a plain unit test. */
@NullMarked
@SuppressWarnings({"ArrayRecordComponent", "UnusedVariable"})
class StoredClassesTests {

    private static final CborFormat CBOR = new CborFormat().forState();

    /** Within one command, so that reads use the cache of recent rows. */
    private static <K, V> StoredMap<K, V> bound(
            StoredMap<K, V> map, boolean table, Class<K> key, ResolvableType value) {
        if (table) {
            StoredMaps maps = new StoredMaps(StateAccess.UNSHARED);
            maps.bind("map", (RangeMap<?, ?>) map, forClass(key), value, CBOR);
            maps.begin(true);
        }
        return map;
    }

    private static <V> StoredMap<Long, V> mapOf(Class<V> value, boolean table) {
        return bound(StoredMap.create(), table, Long.class, forClass(value));
    }

    private static <V> V first(Map<Long, V> map) {
        return Objects.requireNonNull(map.get(1L));
    }

    abstract static class Entity {
        final String owner;

        Entity(String owner) {
            this.owner = owner;
        }
    }

    /** Has no {@code equals}, and keeps a modifiable list. */
    static final class Order extends Entity {
        final Duration delay;
        final List<String> items;
        final Map<String, Set<byte[]>> scans;

        Order(String owner, Duration delay, List<String> items, Map<String, Set<byte[]>> scans) {
            super(owner);
            this.delay = delay;
            this.items = new ArrayList<>(items);
            this.scans = scans;
        }

        static Order of(String owner, int seconds) {
            return new Order(owner, Duration.ofSeconds(seconds), List.of("tea"), Map.of("a", Set.of(new byte[] {1})));
        }

        byte[] scan() {
            return Objects.requireNonNull(scans.get("a")).iterator().next();
        }
    }

    record Blob(Optional<byte[]> content) {}

    static final class Box<T> {
        final T content;

        Box(T content) {
            this.content = content;
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void changeToAnArrayNeverReachesTheMap(boolean table) {
        StoredMap<Long, byte[]> plain = mapOf(byte[].class, table);
        StoredMap<Long, Blob> blobs = mapOf(Blob.class, table);
        byte[] bytes = {1};
        plain.put(1L, bytes);
        blobs.put(1L, new Blob(Optional.of(bytes)));

        bytes[0] = 2;
        first(plain)[0] = 3;
        plain.values().iterator().next()[0] = 4;
        first(blobs).content().orElseThrow()[0] = 5;

        assertThat(first(plain)).containsExactly(1);
        assertThat(first(blobs).content().orElseThrow()).containsExactly(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void collectionOfAClassIsCopiedByPutAndUnmodifiableWhenRead(boolean table) {
        StoredMap<Long, Order> orders = mapOf(Order.class, table);
        Order order = Order.of("ann", 1);
        orders.put(1L, order);

        order.items.add("late");
        order.scan()[0] = 2;
        first(orders).scan()[0] = 3;

        assertThatThrownBy(() -> first(orders).items.add("lost")).isInstanceOf(UnsupportedOperationException.class);
        assertThatThrownBy(() -> first(orders).scans.values().iterator().next().clear())
                .isInstanceOf(UnsupportedOperationException.class);
        assertThat(first(orders).owner).isEqualTo("ann");
        assertThat(first(orders).items).containsExactly("tea");
        assertThat(first(orders).scan()).containsExactly(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void valueWithoutEqualsIsFoundByItsContent(boolean table) {
        StoredMap<Long, Order> orders = mapOf(Order.class, table);
        StoredMap<Long, byte[]> bytes = mapOf(byte[].class, table);
        orders.put(1L, Order.of("ann", 1));
        bytes.putAll(Map.of(1L, new byte[] {1}, 2L, new byte[] {2}, 3L, new byte[] {3}));

        assertThat(orders.replace(1L, Order.of("ann", 2), Order.of("bob", 1))).isFalse();
        assertThat(orders.replace(1L, first(orders), Order.of("bob", 1))).isTrue();
        assertThat(orders.containsValue(Order.of("bob", 1))).isTrue();
        assertThat(bytes.remove(1L, new byte[] {2})).isFalse();
        assertThat(bytes.remove(1L, first(bytes))).isTrue();
        assertThat(bytes.values().remove(new byte[] {2})).isTrue();
        assertThat(bytes.entrySet().remove(bytes.firstEntry())).isTrue();
        assertThat(bytes).isEmpty();
    }

    @Test
    void setInAGenericClassHasTheSameBytesInAnyOrder() {
        RowFormat format = new RowFormat(
                forClass(Long.class),
                forClassWithGenerics(Box.class, forClassWithGenerics(Set.class, String.class)),
                CBOR);

        byte[] bytes = format.encode(new Box<>(new LinkedHashSet<>(Arrays.asList("a", null, "b"))));

        assertThat(format.encode(new Box<>(new LinkedHashSet<>(Arrays.asList("b", "a", null)))))
                .isEqualTo(bytes);
        assertThat(((Box<?>) format.decode(bytes)).content)
                .isEqualTo(new LinkedHashSet<>(Arrays.asList("a", null, "b")));
    }

    /** Declares its fields in another order than its parameters. */
    static final class Seat {
        final int number;
        final String row;

        Seat(String row, int number) {
            this.row = row;
            this.number = number;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Seat seat && number == seat.number && row.equals(seat.row);
        }

        @Override
        public int hashCode() {
            return Objects.hash(row, number);
        }
    }

    record SeatRecord(String row, int number) {}

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keySortsByTheParametersOfItsConstructor(boolean table) {
        StoredMap<Seat, Long> map = bound(StoredMap.create(), table, Seat.class, forClass(Long.class));
        List<Seat> seats = List.of(new Seat("a", 2), new Seat("a", 3), new Seat("b", 1));
        seats.forEach(seat -> map.put(seat, 1L));

        assertThat(List.copyOf(map.keySet())).isEqualTo(seats);
        assertThat(List.copyOf(new TreeSet<>(map.navigableKeySet()))).isEqualTo(seats);
        assertThat(Keys.encode(new Seat("a", 2))).isEqualTo(Keys.encode(new SeatRecord("a", 2)));
    }

    record ByOwnerAndDelay(String owner, Duration delay) {}

    record BySeat(Seat content) {}

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void indexFindsClassesAndMayBeOne(boolean table) {
        StoredMap<Seat, Order> orders = StoredMap.create();
        StoredIndex<ByOwnerAndDelay, Seat, Order> byOwner = orders.index(ByOwnerAndDelay.class);
        StoredIndex<Seat, Seat, Order> bySeat = orders.index(Seat.class);
        bound(orders, table, Seat.class, forClass(Order.class));
        StoredMap<Long, Box<Seat>> boxes = StoredMap.create();
        StoredIndex<BySeat, Long, Box<Seat>> byContent = boxes.index(BySeat.class);
        bound(boxes, table, Long.class, forClassWithGenerics(Box.class, Seat.class));

        orders.put(new Seat("a", 1), Order.of("ann", 10));
        orders.put(new Seat("a", 2), Order.of("ann", 9));
        boxes.put(1L, new Box<>(new Seat("a", 2)));
        byOwner.ascending().forEach(entry -> entry.getValue().scan()[0] = 7);

        assertThat(byOwner.ascending().map(entry -> entry.getKey().number)).containsExactly(2, 1);
        assertThat(byOwner.get(new ByOwnerAndDelay("ann", Duration.ofSeconds(9)))
                        .map(entry -> entry.getValue().scan()))
                .containsExactly(new byte[] {1});
        assertThat(bySeat.get(new Seat("a", 2)).map(entry -> entry.getValue().delay))
                .containsExactly(Duration.ofSeconds(9));
        assertThat(byContent.get(new BySeat(new Seat("a", 2))).map(Map.Entry::getKey))
                .containsExactly(1L);
    }

    static final class Escaped {
        final String text;

        Escaped(String text) {
            this.text = text.replace("&", "&amp;");
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Escaped escaped && text.equals(escaped.text);
        }

        @Override
        public int hashCode() {
            return text.hashCode();
        }
    }

    @Test
    void constructorThatChangesItsOwnOutputIsRejected() {
        StoredMap<Escaped, Long> byText = bound(StoredMap.create(), true, Escaped.class, forClass(Long.class));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> byText.put(new Escaped("&"), 1L))
                .withMessageContaining("changes its own output");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> mapOf(Escaped.class, true).put(1L, new Escaped("&")))
                .withMessageContaining("text");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> StoredMap.create().index(Escaped.class))
                .withMessageContaining("assigns 'text'");
    }

    static class Open {
        final long id = 1;
    }

    static class Counted {
        int count;
    }

    static final class Inherits extends Counted {}

    static final class Cached {
        final transient String text = "";
    }

    static final class Misnamed {
        final long cents;

        Misnamed(long amount) {
            cents = amount;
        }
    }

    static final class Chain {
        final List<Chain> next = List.of();
    }

    static final class IgnoresCase {
        final String text;

        IgnoresCase(String text) {
            this.text = text;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof IgnoresCase that && text.equalsIgnoreCase(that.text);
        }

        @Override
        public int hashCode() {
            return text.toLowerCase(Locale.ROOT).hashCode();
        }
    }

    private static String refusal(ResolvableType key, ResolvableType value) {
        UnfitMapException unfit = catchThrowableOfType(UnfitMapException.class, () -> new RowFormat(key, value, CBOR));
        assertThat(unfit).as("%s, %s", key, value).isNotNull();
        return unfit.getMessage() + ". " + unfit.fix();
    }

    @Test
    void valueThatIsNotProvablyImmutableIsRefusedWithItsFix() {
        Map.of(
                        forClass(Open.class), "Make the class final",
                        forClass(Inherits.class), "the field 'count' of Counted is mutable. Make the field final",
                        forClass(Cached.class), "'text' of Cached is transient",
                        forClass(Misnamed.class), "a parameter of the same name",
                        forClass(Chain.class), "contains itself",
                        forClassWithGenerics(Box.class, Date.class), "Box.content",
                        forClassWithGenerics(Box.class, int[].class), "'content' of Box is mutable",
                        forClassWithGenerics(Box.class, forClassWithGenerics(ArrayList.class, String.class)),
                                "Declare it as a List",
                        forClassWithGenerics(Box.class, forClassWithGenerics(List.class, Counted.class)),
                                "'count' of Counted")
                .forEach((type, advice) ->
                        assertThat(refusal(forClass(Long.class), type)).contains(advice));
    }

    @Test
    void unfitKeyIsRefusedWithItsFix() {
        Map.of(
                        forClass(Inherits.class), "'count' of Counted is mutable",
                        forClass(Misnamed.class), "Give it one constructor",
                        forClass(IgnoresCase.class), "a different 'text' as equal",
                        forClass(Blob.class), "('content' of Blob)",
                        forClass(byte[].class), "byte[] cannot be in a key",
                        forClassWithGenerics(Box.class, String.class), "has no equals method")
                .forEach((type, advice) ->
                        assertThat(refusal(type, forClass(Long.class))).contains(advice));
    }

    static final class Checked {
        final String row;
        final int number;

        Checked(String row, int number) {
            if (number < 1) {
                throw new IllegalArgumentException("number");
            }
            this.row = row;
            this.number = number;
        }
    }

    static final class Stamped {
        final String row;
        final int number;
        final UUID stamp = UUID.randomUUID();

        Stamped(String row, int number) {
            this.row = row;
            this.number = number;
        }
    }

    static final class Dated {
        final String row;
        final int number;
        final LocalDate day = LocalDate.now(ZoneId.of("UTC"));

        Dated(String row, int number) {
            this.row = row;
            this.number = number;
        }
    }

    private static MapTable convertSeats(Class<?> type) {
        RowFormat before = new RowFormat(forClass(Long.class), forClass(Seat.class), CBOR);
        MapTable table = MapTable.empty(StateTables.inMemory(), "bean.map");
        table.load(Map.of(1L, new Seat("a", 0), 2L, new Seat("a", 1)).entrySet().iterator(), 2, before);
        TableReference reference = new TableReference(
                table.name(),
                before.fingerprint(),
                table.totals(),
                before.keys().names());
        RowFormat after = new RowFormat(forClass(Long.class), forClass(type), CBOR);
        return new MapConversion("bean.map", after, reference, table.tables(), true, 3).open();
    }

    @Test
    void entryThatAConstructorRejectsStaysStored() {
        MapTable table = convertSeats(Checked.class);

        assertThat(table.totals().rows()).isEqualTo(2);
        assertThat(table.rejected()).isEqualTo(1);
    }

    @Test
    void addedFieldWithARandomInitializerIsRefused() {
        assertThatThrownBy(() -> convertSeats(Stamped.class)).hasMessageContainingAll("stamp", "with a constant");
    }

    @Test
    void addedFieldWithTodaysDateIsRefused() {
        assertThatThrownBy(() -> convertSeats(Dated.class))
                .hasMessageContainingAll("Dated.day", "LocalDate.now", "with a constant");
    }

    @Test
    void keyIsDumpedWithoutItsClass() {
        byte[] key = Keys.encode(new Wrapper<>(new Box<>(Instant.EPOCH.atZone(ZoneId.of("Asia/Tokyo")))));

        assertThat(PlainMap.unnamedKey(key)).isEqualTo(List.of("1970-01-01T09:00+09:00[Asia/Tokyo]"));
        assertThat(PlainMap.unnamedKey(Keys.encode(new Seat("a", 2)))).isEqualTo(List.of("a", 2));
    }

    record Wrapper<T>(T content) {}

    sealed interface Either {
        record Seated(String row, int number) implements Either {}
    }

    @Test
    void classCountsAsMuchAsItsRecord() {
        ValueSize sizes = ValueSize.NARROW.covering(forClassWithGenerics(Box.class, Seat.class));
        String row = "r".repeat(1_000);

        assertThat(sizes).isEqualTo(ValueSize.NARROW.covering(forClassWithGenerics(Wrapper.class, SeatRecord.class)));
        assertThat(sizes.of(new Box<>(new Seat(row, 1))))
                .isEqualTo(sizes.of(new Wrapper<>(new SeatRecord(row, 1))))
                .isGreaterThan(1_000);
        assertThat(sizes.of(new Box<>(new byte[5_000]))).isGreaterThan(5_000);
        assertThat(ValueSize.NARROW.covering(forClass(Either.class)).valueWidth())
                .isGreaterThan(
                        ValueSize.NARROW.covering(forClass(SeatRecord.class)).valueWidth());
    }
}
