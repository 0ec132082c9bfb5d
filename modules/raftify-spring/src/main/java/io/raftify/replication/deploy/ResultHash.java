package io.raftify.replication.deploy;

import com.google.protobuf.ByteString;
import io.raftify.replication.wire.BusinessException;
import io.raftify.replication.wire.CommandOutcome;
import java.util.Arrays;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.dataformat.cbor.CBORFactory;

/**
 * Hashes the result of a command, so that two builds can compare it. The hash depends on every value and its position. It does not depend
 * on the order of fields or map entries, and a missing field equals {@code null}.
 */
public final class ResultHash {

    private static final CBORFactory CBOR = new CBORFactory();
    private static final int ARRAY = 4;
    private static final int MAP = 5;
    private static final long NULL = 0;

    private ResultHash() {}

    public static long of(CommandOutcome outcome) {
        ByteString value = outcome.getValue();
        int majorType = value.isEmpty() ? 0 : Byte.toUnsignedInt(value.byteAt(0)) >> 5;
        boolean composite = outcome.getCodec().equals("cbor") && (majorType == ARRAY || majorType == MAP);
        return mix(composite ? ofTree(value) : ofBytes(value), outcome.getResultChecksum());
    }

    /** Hashes what a caller can read of an exception besides its type and its text. It is 0 if there is nothing. */
    public static long ofFields(BusinessException exception) {
        long hash = 0;
        for (Map.Entry<String, ByteString> field : exception.getFieldsMap().entrySet()) {
            long value = ofTree(field.getValue());
            hash += value == NULL ? 0 : mix(ofText(field.getKey()), value);
        }
        BusinessException cause = exception.getCause();
        return exception.hasCause() ? mix(mix(hash, ofText(cause.getType())), ofFields(cause)) : hash;
    }

    private static long ofTree(ByteString value) {
        try (JsonParser parser = CBOR.createParser(ObjectReadContext.empty(), value.toByteArray())) {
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
                    long field = of(parser, parser.nextToken());
                    hash += field == NULL ? 0 : mix(name, field);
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
            return mix(1, number.longValue());
        }
        return number instanceof Float || number instanceof Double
                ? mix(2, Double.doubleToLongBits(number.doubleValue()))
                : ofText(number.toString());
    }

    private static long ofText(String text) {
        long hash = 1;
        for (int i = 0; i < text.length(); i++) {
            hash = hash * 0x100000001B3L + text.charAt(i);
        }
        return mix(hash, text.length());
    }

    private static long ofBytes(ByteString bytes) {
        long hash = 1;
        for (int i = 0; i < bytes.size(); i++) {
            hash = hash * 0x100000001B3L + bytes.byteAt(i);
        }
        return mix(hash, bytes.size());
    }

    static long mix(long hash, long next) {
        long mixed = (hash * 0x9E3779B97F4A7C15L + next + 1) * 0xD6E8FEB86659FD93L;
        return mixed ^ (mixed >>> 29);
    }
}
