package io.raftify.replication.stored;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.springframework.core.ResolvableType.forClass;

import io.raftify.node.StateTables;
import io.raftify.replication.encoding.Redacted;
import io.raftify.replication.encoding.format.CborFormat;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A stored value that another version reads with another type. Heap state reads immutable values in the same format. */
class ConversionTests {

    private static final CborFormat CBOR = new CborFormat().forState();
    private static final LocalDateTime NOON = LocalDateTime.of(2024, 3, 1, 12, 30);
    private static final OffsetDateTime WITH_OFFSET = NOON.withSecond(5).atOffset(ZoneOffset.ofHours(2));
    private static final ZonedDateTime WITH_ZONE = NOON.atZone(ZoneId.of("Asia/Tokyo"));
    private static final Instant INSTANT = NOON.toInstant(ZoneOffset.UTC);

    record Listed(List<Long> payments) {
        Listed {
            payments = List.copyOf(payments);
        }
    }

    record Distinct(Set<Long> payments) {
        Distinct {
            payments = Set.copyOf(payments);
        }
    }

    record ByText(Map<String, Long> fees) {
        ByText {
            fees = Map.copyOf(fees);
        }
    }

    record ByNumber(Map<Integer, Long> fees) {
        ByNumber {
            fees = Map.copyOf(fees);
        }
    }

    record ByDay(Map<DayOfWeek, Long> fees) {
        ByDay {
            fees = Map.copyOf(fees);
        }
    }

    record Boxed(@Nullable Long cents) {}

    record Maybe(Optional<Long> cents) {}

    record Plain(long cents) {}

    record Narrow(int cents) {}

    record Grown(long cents, long bonus, boolean frozen, double rate, char grade) {}

    record Positive(long cents) {
        Positive {
            if (cents <= 0) {
                throw new IllegalArgumentException();
            }
        }
    }

    static Stream<Arguments> lossy() {
        return Stream.of(
                Arguments.of(new Listed(List.of(5L, 5L, 7L)), Distinct.class, "3 stored values would become 2"),
                Arguments.of(new ByText(Map.of("1", 5L, "01", 7L)), ByNumber.class, "2 stored values would become 1"),
                Arguments.of(new Boxed(null), Plain.class, "Plain.cents cannot be read as long"),
                Arguments.of(new Maybe(Optional.empty()), Plain.class, "Plain.cents cannot be read as long"),
                Arguments.of(new Plain(1L << 40), Narrow.class, "cents holds a number that does not fit int"),
                Arguments.of(new Plain(0), Positive.class, "constructor of " + Positive.class.getName()),
                Arguments.of(1, DayOfWeek.class, "DayOfWeek"),
                Arguments.of(1_700_000_000_000L, Instant.class, "Instant"),
                Arguments.of("1700000000000", Instant.class, "Instant"),
                Arguments.of(1_700_000_000L, OffsetDateTime.class, "OffsetDateTime"),
                Arguments.of(1_700_000_000L, ZonedDateTime.class, "ZonedDateTime"),
                Arguments.of(20240301, LocalDate.class, "LocalDate"),
                Arguments.of(5_000L, Duration.class, "Duration"),
                Arguments.of(NOON, LocalDate.class, "LocalDate"),
                Arguments.of(NOON, LocalTime.class, "LocalTime"),
                Arguments.of(INSTANT, LocalDate.class, "LocalDate"),
                Arguments.of(INSTANT, LocalDateTime.class, "LocalDateTime"),
                Arguments.of(WITH_OFFSET, Instant.class, "Instant"),
                Arguments.of(WITH_OFFSET, LocalDateTime.class, "LocalDateTime"),
                Arguments.of(WITH_ZONE, OffsetDateTime.class, "OffsetDateTime"));
    }

    @ParameterizedTest
    @MethodSource("lossy")
    void changeThatAltersAValueIsRejected(Object stored, Class<?> type, String reason) {
        Throwable rejection = catchThrowable(() -> convert(stored, type));

        assertThat(rejection).isNotNull();
        assertThat(Redacted.reason(rejection)).contains(reason);
    }

    static Stream<Arguments> lossless() {
        return Stream.concat(
                Stream.of(
                        Arguments.of(new Listed(List.of(5L, 7L)), new Distinct(Set.of(5L, 7L))),
                        Arguments.of(new ByText(Map.of("1", 5L, "2", 7L)), new ByNumber(Map.of(1, 5L, 2, 7L))),
                        Arguments.of(new ByText(Map.of("MONDAY", 5L)), new ByDay(Map.of(DayOfWeek.MONDAY, 5L))),
                        Arguments.of(new Boxed(5L), new Plain(5)),
                        Arguments.of(new Plain(5), new Grown(5, 0, false, 0, '\0')),
                        Arguments.of(INSTANT, INSTANT.atOffset(ZoneOffset.UTC)),
                        Arguments.of(INSTANT.atOffset(ZoneOffset.UTC), INSTANT),
                        Arguments.of(WITH_OFFSET, WITH_OFFSET.toZonedDateTime())),
                Stream.<Object>of(
                                Instant.MIN,
                                Instant.MAX,
                                LocalDate.MIN,
                                LocalDateTime.MAX,
                                LocalTime.MIDNIGHT,
                                Duration.ZERO,
                                Duration.ofNanos(-1),
                                WITH_OFFSET,
                                WITH_ZONE,
                                NOON.atZone(ZoneId.of("UTC")),
                                Month.MAY,
                                DayOfWeek.FRIDAY)
                        .map(unchanged -> Arguments.of(unchanged, unchanged)));
    }

    @ParameterizedTest
    @MethodSource("lossless")
    void valueThatFitsIsKept(Object stored, Object expected) {
        assertThat(convert(stored, expected.getClass())).isEqualTo(expected);
    }

    private static Object convert(Object stored, Class<?> type) {
        RowFormat before = new RowFormat(forClass(Long.class), forClass(stored.getClass()), CBOR);
        StateTables tables = StateTables.inMemory();
        MapTable table = MapTable.empty(tables, "bean.map");
        table.load(Map.of(1L, stored).entrySet().iterator(), 1, before);
        TableReference reference = new TableReference(
                table.name(),
                before.fingerprint(),
                table.totals(),
                before.keys().names());
        RowFormat after = new RowFormat(forClass(Long.class), forClass(type), CBOR);
        MapTable converted = new MapConversion("bean.map", after, reference, tables, false, 3).open();
        return after.decode(converted.rows().scan(null, true, false, 1).get(0).getValue());
    }
}
