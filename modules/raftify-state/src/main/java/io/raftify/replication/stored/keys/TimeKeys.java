package io.raftify.replication.stored.keys;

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
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** The {@linkplain ScalarKey key encodings} of the {@code java.time} types. None depends on time-zone data. */
@NullMarked
final class TimeKeys {

    /** Stands in the place of an offset, and sorts after all of them. */
    private static final int REGION = 100_000;

    private TimeKeys() {}

    static List<ScalarKey<?>> all() {
        return List.of(
                new ScalarKey<>(15, Instant.class, TimeKeys::writeInstant, TimeKeys::readInstant),
                new ScalarKey<>(
                        16,
                        LocalDate.class,
                        (key, out) -> out.signed(key.toEpochDay(), 8),
                        in -> LocalDate.ofEpochDay(in.signed(8))),
                new ScalarKey<>(
                        17,
                        LocalDateTime.class,
                        (key, out) -> writeInstant(key.toInstant(ZoneOffset.UTC), out),
                        in -> LocalDateTime.ofInstant(readInstant(in), ZoneOffset.UTC)),
                new ScalarKey<>(
                        18,
                        LocalTime.class,
                        (key, out) -> out.signed(key.toNanoOfDay(), 8),
                        in -> LocalTime.ofNanoOfDay(in.signed(8))),
                new ScalarKey<>(
                        19,
                        OffsetDateTime.class,
                        (key, out) -> writeInstant(key.toInstant(), out)
                                .signed(key.getOffset().getTotalSeconds(), 3),
                        in -> OffsetDateTime.ofInstant(readInstant(in), offset(in.signed(3)))),
                new ScalarKey<>(20, OffsetTime.class, TimeKeys::writeOffsetTime, TimeKeys::readOffsetTime),
                new ScalarKey<>(21, ZonedDateTime.class, TimeKeys::writeZoned, TimeKeys::readZoned),
                new ScalarKey<>(
                        22,
                        Duration.class,
                        (key, out) -> out.signed(key.getSeconds(), 8).signed(key.getNano(), 4),
                        in -> Duration.ofSeconds(in.signed(8), in.signed(4))),
                new ScalarKey<>(
                        23, Year.class, (key, out) -> out.signed(key.getValue(), 4), in -> Year.of((int) in.signed(4))),
                new ScalarKey<>(
                        24,
                        YearMonth.class,
                        (key, out) -> out.signed(key.getYear(), 4).signed(key.getMonthValue(), 1),
                        in -> YearMonth.of((int) in.signed(4), (int) in.signed(1))),
                new ScalarKey<>(
                        25,
                        MonthDay.class,
                        (key, out) -> out.signed(key.getMonthValue(), 1).signed(key.getDayOfMonth(), 1),
                        in -> MonthDay.of((int) in.signed(1), (int) in.signed(1))),
                // Offsets sort from east to west.
                new ScalarKey<>(
                        26,
                        ZoneOffset.class,
                        (key, out) -> out.signed(-key.getTotalSeconds(), 3),
                        in -> offset(-in.signed(3))));
    }

    private static KeyOutput writeInstant(Instant instant, KeyOutput out) {
        return out.signed(instant.getEpochSecond(), 8).signed(instant.getNano(), 4);
    }

    private static Instant readInstant(KeyInput in) {
        return Instant.ofEpochSecond(in.signed(8), in.signed(4));
    }

    private static ZoneOffset offset(long seconds) {
        return ZoneOffset.ofTotalSeconds((int) seconds);
    }

    private static void writeOffsetTime(OffsetTime key, KeyOutput out) {
        int seconds = key.getOffset().getTotalSeconds();
        out.signed(key.toLocalTime().toNanoOfDay() - TimeUnit.SECONDS.toNanos(seconds), 8)
                .signed(seconds, 3);
    }

    private static OffsetTime readOffsetTime(KeyInput in) {
        long nanos = in.signed(8);
        long seconds = in.signed(3);
        return LocalTime.ofNanoOfDay(nanos + TimeUnit.SECONDS.toNanos(seconds)).atOffset(offset(seconds));
    }

    /** The offset of a region is left out, because members with different time-zone data would disagree on it. */
    private static void writeZoned(ZonedDateTime key, KeyOutput out) {
        writeInstant(key.toInstant(), out);
        if (key.getZone() instanceof ZoneOffset fixed) {
            out.signed(fixed.getTotalSeconds(), 3);
        } else {
            out.signed(REGION, 3).text(key.getZone().getId());
        }
    }

    private static ZonedDateTime readZoned(KeyInput in) {
        Instant instant = readInstant(in);
        long seconds = in.signed(3);
        return instant.atZone(seconds == REGION ? ZoneId.of(in.text()) : offset(seconds));
    }
}
