package io.raftify.replication.encoding.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.core.ResolvableType.forClass;

import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.dataformat.cbor.CBORMapper;

/** Members of earlier releases read and write the same times with Jackson alone, so both must agree. */
@NullMarked
class IsoTimesTests {

    private static final CborFormat CBOR = new CborFormat();
    private static final CBORMapper JACKSON = new CBORMapper();
    private static final String CHARACTERS = "0011223456789-:.+ TtZz,٣";

    private static final List<String> EDGES = List.of(
            "2024-02-29",
            "2023-02-29",
            "1900-02-29",
            "2023-04-31",
            "0000-00-00",
            "2016-12-31T23:59:60",
            "2023-01-01T24:00:00",
            "2023-01-01T10:15",
            "2023-01-01T10:15:30.",
            "2023-01-01T10:15:30.1234567891",
            "2023-01-01T10:15:30+00:00",
            "1700000000",
            "");

    private final long seed = Long.getLong("raftify.test.seed", 102);
    private final Random random = new Random(seed);

    private List<LocalDateTime> times() {
        System.out.println("Seed: " + seed);
        LocalDateTime first = LocalDateTime.of(0, 1, 1, 0, 0);
        LocalDateTime end = first.plusYears(10_000);
        List<LocalDateTime> times = new ArrayList<>(
                List.of(first, first.minusNanos(1), end, end.minusNanos(1), LocalDateTime.MIN, LocalDateTime.MAX));
        for (int i = Integer.getInteger("raftify.test.round-count", 1_000); i > 0; i--) {
            int unit = (int) Math.pow(10, random.nextInt(10));
            LocalDateTime time = first.plusDays(random.nextInt(3_700_000) - 20_000)
                    .plusSeconds(random.nextInt(86_400))
                    .withNano(random.nextInt(1_000_000_000 / unit) * unit);
            times.add(i % 5 == 0 ? time.withSecond(0) : time);
        }
        return times;
    }

    private static List<Object> formsOf(LocalDateTime time) {
        return List.of(time, time.toLocalDate(), time.toInstant(ZoneOffset.UTC));
    }

    @Test
    void writesTheBytesOfJackson() {
        for (LocalDateTime time : times()) {
            for (Object value : formsOf(time)) {
                ObjectWriter writer = CBOR.writer(forClass(value.getClass()));
                assertThat(writer.writeValueAsBytes(value)).as("%s", value).isEqualTo(JACKSON.writeValueAsBytes(value));
            }
        }
    }

    record Times(LocalDate date, Instant instant, List<LocalDateTime> local) {}

    @Test
    void writesTheTimesWithinAValueToo() {
        for (LocalDateTime time : times()) {
            Times value = new Times(time.toLocalDate(), time.toInstant(ZoneOffset.UTC), List.of(time));
            assertThat(CBOR.writer(forClass(Times.class)).writeValueAsBytes(value))
                    .isEqualTo(JACKSON.writeValueAsBytes(value));
        }
        for (Class<?> type : List.of(Instant.class, LocalDateTime.class)) {
            Object serializer = CBOR.mapper()._serializationContext().findContentValueSerializer(type, null);
            assertThat(serializer.getClass().getEnclosingClass()).isEqualTo(TimeWriters.class);
        }
    }

    @Test
    void handlesExactlyTheYearsOfFourDigits() {
        for (LocalDateTime time : times()) {
            boolean usual = time.getYear() >= 0 && time.getYear() <= 9999;
            Instant instant = time.toInstant(ZoneOffset.UTC);
            String text = JACKSON.convertValue(time, String.class);
            assertThat(IsoTimes.format(time)).isEqualTo(usual ? text : null);
            assertThat(IsoTimes.format(instant)).isEqualTo(usual ? instant.toString() : null);
            assertThat(IsoTimes.parseDateTime(text)).isEqualTo(usual ? time : null);
            assertThat(IsoTimes.parseInstant(instant.toString())).isEqualTo(usual ? instant : null);
            assertThat(IsoTimes.parseDate(time.toLocalDate().toString())).isEqualTo(usual ? time.toLocalDate() : null);
        }
    }

    private String damaged(String text) {
        StringBuilder damaged = new StringBuilder(text);
        int at = random.nextInt(text.length());
        char other = CHARACTERS.charAt(random.nextInt(CHARACTERS.length()));
        switch (random.nextInt(6)) {
            case 0 -> damaged.deleteCharAt(at);
            case 1 -> damaged.insert(at, other);
            case 2 -> damaged.setLength(at);
            default -> damaged.setCharAt(at, other);
        }
        return damaged.toString();
    }

    private static Object outcome(ObjectReader reader, String text) {
        try {
            return String.valueOf(reader.<Object>readValue(JACKSON.writeValueAsBytes(text)));
        } catch (JacksonException failure) {
            return failure.toString();
        }
    }

    private static void assertReadAsByJackson(Class<?> type, String text) {
        assertThat(outcome(CBOR.reader(forClass(type)), text))
                .as("%s as %s", text, type)
                .isEqualTo(outcome(JACKSON.readerFor(type), text));
    }

    @Test
    void readsAndRejectsAnyTextAsJacksonDoes() {
        for (Class<?> type : List.of(Instant.class, LocalDate.class, LocalDateTime.class)) {
            for (String edge : EDGES) {
                assertReadAsByJackson(type, edge);
                assertReadAsByJackson(type, edge + "Z");
                assertReadAsByJackson(type, edge + "T00:00:00Z");
            }
        }
        for (LocalDateTime time : times()) {
            for (Object value : formsOf(time)) {
                assertReadAsByJackson(value.getClass(), damaged(JACKSON.convertValue(value, String.class)));
            }
        }
    }
}
