package io.raftify.replication.hash;

import java.util.Arrays;
import java.util.OptionalLong;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.dataformat.cbor.CBORFactory;

/**
 * Hashes a serialized value. The hash depends on every value and its position. It does not depend on the order of fields or map entries,
 * and a missing field equals {@code null}. Logs, snapshots and replay records hold these hashes, so they must not change.
 *
 * @since 0.1.0
 */
public final class TreeHash {

    /** The hash of {@code null}. */
    public static final long NULL = 0;

    private static final CBORFactory CBOR = new IsolatedCborFactory(CBORFactory.builder());

    private TreeHash() {}

    public static long of(byte[] value) {
        OptionalLong plain = PlainTree.hash(value, CBOR.streamReadConstraints());
        return plain.isPresent() ? plain.getAsLong() : parsed(value);
    }

    /** Defines the hash of every input. */
    static long parsed(byte[] value) {
        try (JsonParser parser = CBOR.createParser(ObjectReadContext.empty(), value)) {
            return of(parser, parser.nextToken());
        } catch (JacksonException beyondTheParsersLimits) {
            return ofBytes(value);
        }
    }

    private static long of(JsonParser parser, JsonToken token) {
        long hash = token.id();
        switch (token) {
            case START_ARRAY -> {
                for (JsonToken next = parser.nextToken(); next != JsonToken.END_ARRAY; next = parser.nextToken()) {
                    hash = mix(hash, of(parser, next));
                }
            }
            case START_OBJECT -> {
                while (parser.nextToken() != JsonToken.END_OBJECT) {
                    long name = ofText(parser.currentName());
                    hash += ofField(name, of(parser, parser.nextToken()));
                }
            }
            case VALUE_NULL -> hash = NULL;
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> hash = ofNumber(parser.getNumberValue());
            case VALUE_EMBEDDED_OBJECT -> hash = mix(hash, Arrays.hashCode(parser.getBinaryValue()));
            default -> hash = mix(hash, ofText(parser.getString()));
        }
        return hash;
    }

    /** The text of a floating-point number depends on the Java version. */
    private static long ofNumber(Number number) {
        if (number instanceof Integer || number instanceof Long) {
            return ofInteger(number.longValue());
        }
        return number instanceof Float || number instanceof Double
                ? ofFloatingPoint(number.doubleValue())
                : ofText(number.toString());
    }

    static long ofInteger(long number) {
        return mix(1, number);
    }

    static long ofFloatingPoint(double number) {
        return mix(2, Double.doubleToLongBits(number));
    }

    /** What a field or a map entry adds to the hash of its object. */
    static long ofField(long name, long value) {
        return value == NULL ? 0 : mix(name, value);
    }

    public static long ofText(String text) {
        long hash = 1;
        for (int i = 0; i < text.length(); i++) {
            hash = hash * 0x100000001B3L + text.charAt(i);
        }
        return mix(hash, text.length());
    }

    /** For bytes that are not parsed. */
    public static long ofBytes(byte[] bytes) {
        return ofBytes(bytes, 0, bytes.length);
    }

    /** Equals {@link #ofText} if the bytes are ASCII. */
    static long ofBytes(byte[] bytes, int start, int end) {
        long hash = 1;
        for (int i = start; i < end; i++) {
            hash = hash * 0x100000001B3L + bytes[i];
        }
        return mix(hash, end - start);
    }

    public static long mix(long hash, long next) {
        long mixed = (hash * 0x9E3779B97F4A7C15L + next + 1) * 0xD6E8FEB86659FD93L;
        return mixed ^ (mixed >>> 29);
    }
}
