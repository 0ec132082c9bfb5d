package io.raftify.replication.encoding.format;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.Year;
import java.time.ZoneOffset;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the ISO 8601 texts of the years 0 to 9999 without a {@link java.time.format.DateTimeFormatter}, which costs more than
 * the rest of a record. Every method returns null for any other text or value, and Jackson then decides.
 */
@NullMarked
final class IsoTimes {

    private static final int MAX_YEAR = 9999;
    private static final Instant FIRST = Instant.parse("0000-01-01T00:00:00Z");
    private static final Instant LAST = Instant.parse("9999-12-31T23:59:59.999999999Z");

    private static final byte[] TEMPLATE = "0000-00-00T00:00:00.000000000Z".getBytes(StandardCharsets.US_ASCII);
    private static final int DATE_END = 10;
    private static final int SECONDS_END = 19;
    private static final int FRACTION_START = 20;
    private static final int FRACTION_END = 29;

    private IsoTimes() {}

    static @Nullable LocalDate parseDate(String text) {
        return text.length() == DATE_END ? date(text) : null;
    }

    static @Nullable LocalDateTime parseDateTime(String text) {
        return dateTime(text, text.length());
    }

    static @Nullable Instant parseInstant(String text) {
        LocalDateTime time = text.endsWith("Z") ? dateTime(text, text.length() - 1) : null;
        return time == null ? null : time.toInstant(ZoneOffset.UTC);
    }

    private static @Nullable LocalDateTime dateTime(String text, int end) {
        if (end < SECONDS_END || text.charAt(DATE_END) != 'T' || text.charAt(13) != ':' || text.charAt(16) != ':') {
            return null;
        }
        LocalDate date = date(text);
        int hour = number(text, 11, 13);
        int minute = number(text, 14, 16);
        int second = number(text, 17, SECONDS_END);
        int nanos = end == SECONDS_END ? 0 : nanos(text, end);
        if (date == null || (hour | minute | second | nanos) < 0 || hour > 23 || minute > 59 || second > 59) {
            return null;
        }
        return LocalDateTime.of(date, LocalTime.of(hour, minute, second, nanos));
    }

    private static @Nullable LocalDate date(String text) {
        int year = number(text, 0, 4);
        int month = number(text, 5, 7);
        int day = number(text, 8, DATE_END);
        if (text.charAt(4) != '-' || text.charAt(7) != '-' || year < 0 || month < 1 || month > 12 || day < 1) {
            return null;
        }
        return day <= Month.of(month).length(Year.isLeap(year)) ? LocalDate.of(year, month, day) : null;
    }

    /** Negative unless the seconds are followed by a point and one to nine digits. */
    private static int nanos(String text, int end) {
        if (text.charAt(SECONDS_END) != '.' || end == FRACTION_START || end > FRACTION_END) {
            return -1;
        }
        int nanos = number(text, FRACTION_START, end);
        for (int i = end; i < FRACTION_END; i++) {
            nanos *= 10;
        }
        return nanos;
    }

    /** -1 unless all characters are ASCII digits. */
    private static int number(String text, int start, int end) {
        int number = 0;
        for (int i = start; i < end; i++) {
            int digit = text.charAt(i) - '0';
            if (digit < 0 || digit > 9) {
                return -1;
            }
            number = number * 10 + digit;
        }
        return number;
    }

    /** As {@link Instant#toString}: the fraction has 0, 3, 6 or 9 digits. */
    static @Nullable String format(Instant time) {
        if (time.isBefore(FIRST) || time.isAfter(LAST)) {
            return null;
        }
        byte[] text = allDigits(LocalDateTime.ofEpochSecond(time.getEpochSecond(), time.getNano(), ZoneOffset.UTC));
        int end = endWithoutZeros(text, 3);
        text[end] = 'Z';
        return new String(text, 0, end + 1, StandardCharsets.ISO_8859_1);
    }

    /** As {@link java.time.format.DateTimeFormatter#ISO_LOCAL_DATE_TIME}: the fraction has no trailing zero. */
    static @Nullable String format(LocalDateTime time) {
        if (time.getYear() < 0 || time.getYear() > MAX_YEAR) {
            return null;
        }
        byte[] text = allDigits(time);
        return new String(text, 0, endWithoutZeros(text, 1), StandardCharsets.ISO_8859_1);
    }

    private static byte[] allDigits(LocalDateTime time) {
        byte[] text = TEMPLATE.clone();
        putDigits(time.getYear(), text, 4);
        putDigits(time.getMonthValue(), text, 7);
        putDigits(time.getDayOfMonth(), text, DATE_END);
        putDigits(time.getHour(), text, 13);
        putDigits(time.getMinute(), text, 16);
        putDigits(time.getSecond(), text, SECONDS_END);
        putDigits(time.getNano(), text, FRACTION_END);
        return text;
    }

    private static void putDigits(int number, byte[] text, int end) {
        int at = end;
        for (int rest = number; rest > 0; rest /= 10) {
            text[--at] = (byte) ('0' + rest % 10);
        }
    }

    /** Where the text ends without the fraction's trailing groups of zeros. */
    private static int endWithoutZeros(byte[] text, int group) {
        int end = FRACTION_END;
        while (text[end - 1] == '0') {
            end--;
        }
        int digits = end - FRACTION_START;
        return digits == 0 ? SECONDS_END : end + Math.floorMod(-digits, group);
    }
}
