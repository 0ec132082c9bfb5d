package io.raftify.autoconfigure;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Rewrites common spellings of durations, sizes and counts for Spring Boot. Any other text is returned unchanged. */
final class Quantities {

    /** Not with three decimals after a nonzero digit: {@code 1.500} is 1500 in many locales. */
    private static final String NUMBER = "(?![1-9]\\d{0,2}\\.\\d{3}(?!\\d))(\\d{1,19}(?:\\.\\d{1,9})?)\\h*";

    private static final Pattern DURATION_PART = Pattern.compile("\\G" + NUMBER + "([a-z]+)\\h*");
    private static final Pattern SIZE = Pattern.compile(NUMBER + "(?:([kmgt])i?b?|b|bytes?)");

    /** A century. Deadlines are computed in nanoseconds, which overflow after 292 years. */
    private static final BigDecimal LONGEST_MILLIS =
            BigDecimal.valueOf(Duration.ofDays(36_500).toMillis());

    private Quantities() {}

    static String duration(String text) {
        Matcher part = DURATION_PART.matcher(text.toLowerCase(Locale.ROOT));
        BigDecimal millis = BigDecimal.ZERO;
        long previousUnit = Long.MAX_VALUE;
        int end = 0;
        while (part.find()) {
            long unit = millisOf(part.group(2));
            if (unit == 0 || unit >= previousUnit) {
                return text;
            }
            millis = millis.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(unit)));
            previousUnit = unit;
            end = part.end();
        }
        boolean standard = text.matches("\\d+(ms|s|m|h|d)") && millis.compareTo(LONGEST_MILLIS) <= 0;
        return end == 0 || end != text.length() || standard
                ? text
                : Duration.ofNanos(millis.min(LONGEST_MILLIS).movePointRight(6).longValue())
                        .toString();
    }

    private static long millisOf(String unit) {
        return switch (unit) {
            case "ms", "msec", "millis", "millisecond", "milliseconds" -> 1;
            case "s", "sec", "secs", "second", "seconds" -> 1_000;
            case "m", "min", "mins", "minute", "minutes" -> 60_000;
            case "h", "hr", "hrs", "hour", "hours" -> 3_600_000;
            case "d", "day", "days" -> 86_400_000;
            case "w", "week", "weeks" -> 604_800_000;
            default -> 0;
        };
    }

    static String size(String text) {
        Matcher size = SIZE.matcher(text.toLowerCase(Locale.ROOT));
        if (!size.matches() || text.matches("\\d+[KMGT]?B")) {
            return text;
        }
        int power = size.group(2) == null ? 0 : "kmgt".indexOf(size.group(2)) + 1;
        BigDecimal bytes =
                new BigDecimal(size.group(1)).multiply(BigDecimal.valueOf(1024).pow(power));
        return power == 0 && bytes.scale() > 0 ? text : bytes.toBigInteger() + "B";
    }

    static String count(String text) {
        return text.matches("[1-9]\\d{0,2}([_,'\\h]\\d{3}){1,6}") ? text.replaceAll("\\D", "") : text;
    }
}
