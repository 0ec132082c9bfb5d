package io.raftify.replication.stored;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftify.replication.encoding.SupportedValues;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.stored.keys.KeyType;
import io.raftify.replication.stored.keys.Keys;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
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
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.core.ResolvableType;

class KeysTests {

    private static final CborFormat CBOR = new CborFormat().forState();

    private enum Priority {
        LOW,
        HIGH
    }

    private record Pair<T>(@Nullable T first, int second) {}

    private final Random random = seeded();

    private static Random seeded() {
        long seed = Long.getLong("raftify.test.seed", 1);
        System.out.println("KeysTests: -Draftify.test.seed=" + seed);
        return new Random(seed);
    }

    private long number() {
        return random.nextLong() >> random.nextInt(64);
    }

    private String text() {
        int[] units = {0, 1, 'a', 0x7e, 0x7f, 0xff, 0x3ffe, 0x3fff, 0xd800, 0xdc00, 0xe000, 0xffff};
        return random.ints(random.nextInt(4), 0, units.length)
                .mapToObj(i -> Character.toString(units[i]))
                .collect(Collectors.joining());
    }

    @Test
    void everyTypeKeepsItsNaturalOrderAndItsValue() {
        double[] special = {0.0, -0.0, Double.NaN, Double.NEGATIVE_INFINITY, Double.POSITIVE_INFINITY};
        check(String.class, this::text);
        check(Long.class, this::number);
        check(Integer.class, () -> (int) number());
        check(Short.class, () -> (short) number());
        check(Byte.class, () -> (byte) number());
        check(Character.class, () -> (char) number());
        check(Boolean.class, random::nextBoolean);
        check(Double.class, () -> random.nextBoolean() ? special[random.nextInt(special.length)] : number() / 7.0);
        check(Float.class, () -> number() / 7f);
        check(BigInteger.class, () -> BigInteger.valueOf(number()).pow(3));
        check(BigDecimal.class, () -> BigDecimal.valueOf(number() % 1_200, random.nextInt(-2, 3)));
        check(UUID.class, () -> new UUID(number() % 2, number()));
        check(Instant.class, () -> Instant.ofEpochSecond(number() >> 12, random.nextInt()));
        check(LocalDate.class, () -> LocalDate.ofEpochDay(number() >> 40));
        check(Priority.class, () -> random.nextBoolean() ? Priority.LOW : Priority.HIGH);
    }

    @Test
    void everyTimeKeepsItsNaturalOrderAndItsValue() {
        // Few instants, so that equal ones with different offsets meet.
        Supplier<Instant> instants = () -> Instant.ofEpochSecond(random.nextInt(-2, 2), random.nextInt(2));
        Supplier<ZoneOffset> offsets = () -> ZoneOffset.ofTotalSeconds(random.nextInt(-64_800, 64_801));
        Supplier<LocalTime> times = () -> LocalTime.MIDNIGHT.plusNanos(number());
        checkWithEdges(
                LocalDateTime.class, () -> LocalDate.ofEpochDay(number() >> 40).atTime(times.get()));
        checkWithEdges(LocalTime.class, times);
        checkWithEdges(OffsetDateTime.class, () -> instants.get().atOffset(offsets.get()));
        checkWithEdges(OffsetTime.class, () -> OffsetTime.ofInstant(instants.get(), offsets.get()));
        checkWithEdges(Duration.class, () -> Duration.ofSeconds(number() >> 2, random.nextInt()));
        checkWithEdges(Year.class, () -> Year.of((int) (number() >> 35)));
        checkWithEdges(YearMonth.class, () -> YearMonth.of(0, 1).plusMonths(number() >> 35));
        checkWithEdges(MonthDay.class, () -> MonthDay.from(LocalDate.ofYearDay(2000, random.nextInt(1, 367))));
        checkWithEdges(ZoneOffset.class, offsets);
        check(ZonedDateTime.class, () -> instants.get().atZone(offsets.get()));
        check(
                ZonedDateTime.class,
                () -> Instant.ofEpochSecond(random.nextInt())
                        .atZone(ZoneId.of(random.nextBoolean() ? "Europe/Berlin" : "Asia/Tokyo")));
    }

    @Test
    void zonedKeyDoesNotDependOnTheOffsetOfItsRegion() {
        List<ZonedDateTime> keys = Stream.of("-01:00", "+18:00", "Asia/Tokyo", "Europe/Berlin", "UTC")
                .map(zone -> Instant.EPOCH.atZone(ZoneId.of(zone)))
                .toList();

        assertThat(keys).isSortedAccordingTo(Keys.ORDER);
        assertThat(Keys.encode(keys.get(4)))
                .asHexString()
                .isEqualTo("15" + "8000000000000000" + "80000000" + "8186A0" + "56554400");
    }

    private <T extends Comparable<? super T>> void checkWithEdges(Class<T> type, Supplier<T> values) {
        List<Object> edges = SupportedValues.valuesOf(type);
        check(type, () -> random.nextInt(4) == 0 ? type.cast(edges.get(random.nextInt(edges.size()))) : values.get());
    }

    private <T extends Comparable<? super T>> void check(Class<T> type, Supplier<T> values) {
        ResolvableType declared = ResolvableType.forClassWithGenerics(Pair.class, type);
        KeyType keys = new KeyType(declared);
        Comparator<Pair<T>> order = Comparator.<Pair<T>, T>comparing(
                        Pair::first, Comparator.nullsFirst(Comparator.naturalOrder()))
                .thenComparing(Pair::second);
        List<Pair<T>> sample = Stream.generate(
                        () -> new Pair<>(random.nextInt(20) == 0 ? null : values.get(), random.nextInt()))
                .limit(200)
                .toList();

        assertThat(sample.stream().sorted(Keys.ORDER).toList()).isSortedAccordingTo(order);
        for (Pair<T> key : sample) {
            byte[] encoded = Keys.encode(key);
            assertThat(key)
                    .usingComparator(order)
                    .isEqualTo(keys.decode(encoded))
                    .isEqualTo(CBOR.reader(declared).readValue(keys.names().toCbor(encoded, CBOR)));
        }
    }

    @Test
    void storedEncodingIsStable() {
        assertThat(Keys.encode(new Pair<>(new Pair<>(Priority.HIGH, -1), 2)))
                .asHexString()
                .isEqualTo("0202018001494A484900057FFFFFFF0580000002");
    }

    @Test
    void mutatedReferenceIsReadOrRejected() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        KeyType keys = new KeyType(ResolvableType.forClassWithGenerics(Pair.class, String.class));
        new TableReference("map.1", 2, Totals.EMPTY, keys.names()).writeTo(out);
        for (int round = 0; round < 2_000; round++) {
            byte[] bytes = Arrays.copyOf(out.toByteArray(), random.nextInt(1, 2 * out.size()));
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            assertThat(catchThrowable(() -> TableReference.read(new ByteArrayInputStream(bytes))))
                    .matches(thrown -> thrown == null || thrown instanceof IOException);
        }
    }

    @Test
    void randomBytesAreDecodedOrRejectedWithoutExhaustingTheHeap() {
        KeyType keys = new KeyType(ResolvableType.forClassWithGenerics(Pair.class, String.class));
        for (int round = 0; round < 2_000; round++) {
            byte[] bytes = new byte[random.nextInt(1, 40)];
            random.nextBytes(bytes);
            bytes[0] = (byte) random.nextInt(28);
            assertThat(catchThrowable(() -> keys.decode(bytes))).matches(thrown -> !(thrown instanceof Error));
        }
    }
}
