package io.raftify.replication.encoding.change;

import java.math.BigDecimal;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.time.format.DateTimeParseException;
import java.time.temporal.Temporal;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Decides whether a converted scalar is still what was stored: it is serialized to the same data, or the conversion is one of the
 * lossless ones that {@code docs/changing-state.md} lists. Everything else is rejected.
 */
@NullMarked
final class SameScalar {

    private static final Pattern TRAILING_ZEROS = Pattern.compile(
            "(?<=^\\d\\d:\\d\\d|T\\d\\d:\\d\\d):00(\\.0+)?(?![.\\d])|\\.0+(?!\\d)|(?<=\\.\\d{1,8})0+(?!\\d)");

    private SameScalar() {}

    /**
     * Compares a value.
     *
     * @param again the converted value, serialized by its new type
     */
    static boolean holds(JsonNode stored, Object converted, JsonNode again) {
        if (stored.isNumber() && again.isNumber()) {
            return sameNumber(stored, again);
        }
        if (stored.isString()) {
            return sameText(stored.stringValue(), converted, again.isString() ? again.stringValue() : null);
        }
        if (stored.isNumber()) {
            return converted.equals(stored.numberValue().toString());
        }
        return stored.equals(again) || (stored.isBoolean() && converted.equals(stored.toString()));
    }

    /** Compares the key of a map within a value. Such keys are text, whatever their type. */
    static boolean holdsKey(String stored, Object converted, @Nullable String again) {
        return sameText(stored, converted, again)
                || (converted instanceof Number && (stored + ".0").equals(again))
                || (converted instanceof Locale locale && stored.equals(locale.toLanguageTag()))
                // Jackson reads these two inexactly without any change of type, and stored data has to open.
                || (converted instanceof Float && stored.equals(Float.toString(Float.parseFloat(stored))))
                || (converted instanceof Locale
                        && stored.equals(converted.toString().toLowerCase(Locale.ROOT)));
    }

    /** Whether two numbers have the same value. Between a decimal and a floating-point number, the printed digits count too. */
    static boolean sameNumber(JsonNode one, JsonNode other) {
        if (isBinary(one) && isBinary(other)) {
            return Double.compare(one.doubleValue(), other.doubleValue()) == 0;
        }
        if (isBinary(other)) {
            return sameNumber(other, one);
        }
        if (!isBinary(one)) {
            return one.decimalValue().compareTo(other.decimalValue()) == 0;
        }
        double binary = one.doubleValue();
        if (!Double.isFinite(binary) || Double.compare(binary, -0.0) == 0) {
            return false;
        }
        return new BigDecimal(binary).compareTo(other.decimalValue()) == 0
                || (other.isBigDecimal()
                        && new BigDecimal(one.numberValue().toString()).compareTo(other.decimalValue()) == 0);
    }

    private static boolean isBinary(JsonNode number) {
        return number.isFloat() || number.isDouble();
    }

    private static boolean sameText(String stored, Object converted, @Nullable String again) {
        return stored.equals(again)
                || stored.equals(converted.toString())
                || (converted instanceof Temporal
                        && again != null
                        && trim(stored).equals(trim(again)))
                || (converted instanceof ZonedDateTime time && sameInstantAndZone(stored, time));
    }

    private static String trim(String time) {
        return TRAILING_ZEROS.matcher(time).replaceAll("");
    }

    /** The offset changes when the JDK's rules for the zone do. */
    private static boolean sameInstantAndZone(String stored, ZonedDateTime time) {
        String zone = "[" + time.getZone().getId() + "]";
        try {
            return stored.endsWith(zone)
                    && OffsetDateTime.parse(stored.substring(0, stored.length() - zone.length()))
                            .isEqual(time.toOffsetDateTime());
        } catch (DateTimeParseException otherNotation) {
            return false;
        }
    }

    /** The kind of a stored value, for messages. */
    static String describe(JsonNode stored) {
        return switch (stored.getNodeType()) {
            case BINARY -> "a UUID or bytes";
            case NUMBER -> "a number";
            case BOOLEAN -> "a boolean";
            case STRING -> "text";
            case NULL -> "a null";
            case ARRAY -> "a collection";
            default -> "an object";
        };
    }
}
