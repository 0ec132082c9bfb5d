package io.raftify.replication.encoding.certain;

import static io.raftify.replication.encoding.certain.RoundTrips.isCertain;
import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.core.ResolvableType.forClass;
import static org.springframework.core.ResolvableType.forClassWithGenerics;

import io.raftify.replication.encoding.SupportedValues;
import io.raftify.replication.encoding.SupportedValues.Supported;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.RandomAccess;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.core.ResolvableType;

/** Scalars, containers and references. {@link CertainConstructorsTests} covers the code of constructors. */
@NullMarked
class CertainValuesTests {

    private static final long SEED = Long.getLong("raftify.test.seed", 1);
    private static final int ROUNDS = 300;

    enum Status {
        OPEN,
        PAID
    }

    record Line(int item, String title, BigDecimal price) {}

    record Order(
            UUID id,
            Instant created,
            Status status,
            @Nullable String note,
            List<Line> lines) {
        Order {
            lines = List.copyOf(lines);
        }
    }

    record Two<T>(T first, T second) {}

    record Chain(@Nullable Chain next) {}

    static final class Account {
        long cents;
    }

    static final class Tariff {
        final long cents;

        Tariff(long cents) {
            this.cents = cents;
        }
    }

    @Test
    void orderIsExactWithAnyNumberOfLinesAndWithANullField() {
        for (int count : new int[] {0, 1, 5, 2_000}) {
            List<Line> lines = IntStream.range(0, count)
                    .mapToObj(item -> new Line(item, "Item " + item, BigDecimal.valueOf(item, 2)))
                    .toList();

            assertThat(isCertain(new Order(new UUID(1, 2), Instant.EPOCH, Status.OPEN, null, lines)))
                    .isTrue();
        }
    }

    @Test
    void listBehindAnUnmodifiableViewIsUnknownAndIsNotRead() {
        AtomicInteger reads = new AtomicInteger();
        class Numbering extends AbstractList<Integer> implements RandomAccess {
            @Override
            public Integer get(int index) {
                return reads.incrementAndGet();
            }

            @Override
            public int size() {
                return 2;
            }
        }
        List<Integer> view = Collections.unmodifiableList(new Numbering());

        assertThat(isCertain(forClassWithGenerics(List.class, Integer.class), view))
                .isFalse();
        assertThat(reads).hasValue(0);
    }

    @Test
    @Tag("extended")
    void noEdgeValueOfASupportedTypeIsWronglyExactInAnyContainer() {
        int exact = 0;
        for (Supported supported : SupportedValues.all()) {
            ResolvableType type = supported.type();
            ResolvableType boxed = type.toClass().isPrimitive()
                    ? forClass(supported.values().get(0).getClass())
                    : type;
            List<@Nullable Object> values = new ArrayList<>(supported.values());
            values.add(null);
            for (Object value : values) {
                List<Boolean> answers = List.of(
                        isCertain(type, value),
                        isCertain(forClassWithGenerics(Two.class, boxed), new Two<>(value, value)),
                        isCertain(forClassWithGenerics(Optional.class, boxed), Optional.ofNullable(value)),
                        isCertain(forClassWithGenerics(List.class, boxed), Arrays.asList(value, value)),
                        isCertain(forClassWithGenerics(Set.class, boxed), new HashSet<>(values)),
                        isCertain(forClassWithGenerics(Set.class, boxed), new HashSet<>(supported.values())),
                        isCertain(mapOf(forClass(String.class), boxed), mapWith("key", value)),
                        isCertain(mapOf(boxed, forClass(String.class)), mapWith(value, "value")));
                exact += Collections.frequency(answers, true);
            }
        }

        assertThat(exact).isGreaterThan(500);
    }

    @Test
    void randomScalarsAreExact() {
        System.out.println("-Draftify.test.seed=" + SEED);
        Random random = new Random(SEED);
        for (int round = 0; round < ROUNDS; round++) {
            int nanos = random.nextInt(1_000_000_000);
            nanos -= nanos % (int) Math.pow(10, random.nextInt(10));
            LocalTime time = LocalTime.ofSecondOfDay(random.nextInt(86_400)).withNano(nanos);
            LocalDateTime local = LocalDate.ofYearDay(random.nextInt(1, 10_000), random.nextInt(1, 366))
                    .atTime(random.nextBoolean() ? time : time.withSecond(0));
            BigInteger digits = new BigInteger(random.nextInt(330), random);
            String text = randomText(random);
            List<Object> scalars = List.of(
                    text,
                    (char) random.nextInt(random.nextBoolean() ? 128 : 65_536),
                    (byte) random.nextInt(),
                    (short) random.nextInt(),
                    random.nextLong() >> random.nextInt(64),
                    Float.intBitsToFloat(random.nextInt()),
                    Double.longBitsToDouble(random.nextLong()),
                    new UUID(random.nextLong(), random.nextLong()),
                    new BigDecimal(random.nextBoolean() ? digits : digits.negate(), random.nextInt(-100, 101)),
                    Duration.ofSeconds(random.nextLong() >> random.nextInt(64), nanos),
                    local,
                    local.toLocalDate(),
                    local.toLocalTime(),
                    local.toInstant(ZoneOffset.UTC),
                    OffsetDateTime.of(local, ZoneOffset.ofTotalSeconds(60 * random.nextInt(-1_080, 1_081))));

            assertThat(scalars).allMatch(RoundTrips::isCertain);
            assertThat(isCertain(forClassWithGenerics(Map.class, String.class, String.class), Map.of(text, text)))
                    .isEqualTo(text.length() <= 1_000);
        }
    }

    /** Its length varies around that at which the writer splits a text, and it has unpaired surrogates. */
    private static String randomText(Random random) {
        int[] alphabet = {'a', ' ', 0, 0xe9, 0xfffd, 0x1f600, random.nextBoolean() ? 0xd83d : 'b', 0x20ac};
        int[] points = random.ints(random.nextInt(random.nextInt(8) == 0 ? 9_000 : 20), 0, alphabet.length)
                .map(index -> alphabet[index])
                .toArray();
        return new String(points, 0, points.length);
    }

    @Test
    void scalarOfAnotherClassOrBeyondItsBoundIsUnknown() {
        assertThat(isCertain(forClassWithGenerics(List.class, BigDecimal.class), List.of(7)))
                .isFalse();
        assertThat(isCertain(forClass(BigDecimal.class), new BigDecimal("7") {}))
                .isFalse();
        assertThat(isCertain(new BigDecimal("1e101"))).isFalse();
        assertThat(isCertain(Instant.MAX)).isFalse();
    }

    @Test
    void nullIsExactOnlyWhereItComesBackAsNull() {
        assertThat(isCertain(forClass(Line.class), null)).isTrue();
        assertThat(isCertain(forClass(long.class), null)).isFalse();
        assertThat(isCertain(forClass(OptionalInt.class), null)).isFalse();
        assertThat(isCertain(forClassWithGenerics(Optional.class, String.class), null))
                .isFalse();
        assertThat(isCertain(forClassWithGenerics(Optional.class, String.class), Optional.empty()))
                .isTrue();
        assertThat(isCertain(forClassWithGenerics(Optional.class, OptionalInt.class), Optional.empty()))
                .isFalse();
    }

    @Test
    void secondReferenceIsExactOnlyIfTheObjectCannotChange() {
        ResolvableType lists = forClassWithGenerics(Two.class, forClassWithGenerics(List.class, String.class));
        List<String> mutable = new ArrayList<>(List.of("a"));
        List<String> immutable = List.of("a");
        Account account = new Account();
        Tariff tariff = new Tariff(7);

        assertThat(isCertain(lists, new Two<>(mutable, new ArrayList<>(mutable))))
                .isTrue();
        assertThat(isCertain(lists, new Two<>(mutable, mutable))).isFalse();
        assertThat(isCertain(lists, new Two<>(immutable, immutable))).isTrue();
        assertThat(isCertain(forClassWithGenerics(List.class, Account.class), List.of(account, new Account())))
                .isTrue();
        assertThat(isCertain(forClassWithGenerics(List.class, Account.class), List.of(account, account)))
                .isFalse();
        assertThat(isCertain(forClassWithGenerics(List.class, Tariff.class), List.of(tariff, tariff)))
                .isTrue();
    }

    @Test
    void containerWithAnOrderOrCodeOfItsOwnIsUnknown() {
        ResolvableType set = forClassWithGenerics(Set.class, String.class);
        ResolvableType map = forClassWithGenerics(Map.class, String.class, Long.class);

        assertThat(isCertain(set, Set.of("a", "b", "c"))).isTrue();
        assertThat(isCertain(set, new TreeSet<>(Set.of("a")))).isFalse();
        assertThat(isCertain(map, Map.of("a", 1L, "b", 2L))).isTrue();
        assertThat(isCertain(map, new TreeMap<>(String.CASE_INSENSITIVE_ORDER))).isFalse();
        assertThat(isCertain(map, new LinkedHashMap<String, Long>() {})).isFalse();
        assertThat(isCertain(forClassWithGenerics(Map.class, Status.class, Long.class), new LinkedHashMap<>()))
                .isFalse();
    }

    @Test
    void deepValueIsUnknown() {
        Chain chain = new Chain(null);
        for (int depth = 1; depth < 32; depth++) {
            chain = new Chain(chain);
        }

        assertThat(isCertain(chain)).isTrue();
        assertThat(isCertain(new Chain(chain))).isFalse();
    }

    private static ResolvableType mapOf(ResolvableType key, ResolvableType value) {
        return forClassWithGenerics(Map.class, key, value);
    }

    private static Map<@Nullable Object, @Nullable Object> mapWith(@Nullable Object key, @Nullable Object value) {
        Map<@Nullable Object, @Nullable Object> map = new HashMap<>();
        map.put(key, value);
        return map;
    }
}
