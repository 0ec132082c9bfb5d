package io.raftify.replication.graph;

import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.encoding.schema.SchemaType;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Deserializes values without their classes, into maps with string keys, lists, strings, numbers, booleans and byte arrays. Malformed
 * input throws a {@link RuntimeException}.
 */
final class PlainValues {

    private static final CborFormat FORMAT = new CborFormat().forState();
    private static final int UUID_BYTES = 16;

    private PlainValues() {}

    static JsonParser parser(InputStream in) {
        return FORMAT.mapper().createParser(in);
    }

    static @Nullable Object read(byte[] cbor, SchemaType type) {
        try (JsonParser in = FORMAT.mapper().createParser(cbor)) {
            in.nextToken();
            return read(in, type);
        }
    }

    /** Reads the value that starts at the parser's current token. */
    static @Nullable Object read(JsonParser in, SchemaType declared) {
        SchemaType type = declared;
        while (type.is(Optional.class)) {
            type = type.argument(0);
        }
        JsonToken token = in.currentToken();
        if (token == null) {
            throw new UnfitValueException("a value is missing");
        }
        if (type.isSealed()) {
            return token == JsonToken.START_ARRAY ? readSubtype(in, type) : read(in, type.subtype(""));
        }
        return switch (token) {
            case START_OBJECT -> readObject(in, type);
            case START_ARRAY -> readArray(in, type.argument(0));
            case VALUE_STRING -> in.getString();
            case VALUE_NUMBER_INT -> in.getNumberValue();
            // The float fields of a class are stored as doubles.
            case VALUE_NUMBER_FLOAT ->
                type.is(float.class) ? (Object) (float) in.getDoubleValue() : in.getNumberValueExact();
            case VALUE_TRUE, VALUE_FALSE -> in.getBooleanValue();
            case VALUE_NULL -> null;
            case VALUE_EMBEDDED_OBJECT -> readBytes(in.getBinaryValue(), type);
            default -> throw new UnfitValueException("a value starts with " + token);
        };
    }

    /** Reads a subtype, which is an array of its tag and its content. */
    private static @Nullable Object readSubtype(JsonParser in, SchemaType sealed) {
        in.nextToken();
        String tag = in.getString();
        in.nextToken();
        Object content = read(in, sealed.subtype(tag));
        if (in.nextToken() != JsonToken.END_ARRAY) {
            throw new UnfitValueException("a value of a sealed type has more than one content");
        }
        return withSubtype(tag, content instanceof List<?> constant ? constant.get(0) : content);
    }

    /** Adds the name of its subtype to a plain value, unless it was stored without one. */
    static @Nullable Object withSubtype(String tag, @Nullable Object value) {
        if (tag.isEmpty()) {
            return value;
        }
        Map<String, @Nullable Object> members = new LinkedHashMap<>();
        members.put("$type", tag);
        if (value instanceof Map<?, ?> fields) {
            fields.forEach((name, field) -> members.put("$type".equals(name) ? "$$type" : String.valueOf(name), field));
        } else {
            members.put("$value", value);
        }
        return members;
    }

    private static Map<String, @Nullable Object> readObject(JsonParser in, SchemaType type) {
        Map<String, @Nullable Object> members = new LinkedHashMap<>();
        while (in.nextToken() == JsonToken.PROPERTY_NAME) {
            String name = in.currentName();
            in.nextToken();
            members.put(name, read(in, type.isMap() ? type.argument(1) : type.field(name)));
        }
        return members;
    }

    private static List<@Nullable Object> readArray(JsonParser in, SchemaType element) {
        List<@Nullable Object> elements = new ArrayList<>();
        while (in.nextToken() != JsonToken.END_ARRAY) {
            elements.add(read(in, element));
        }
        return elements;
    }

    private static Object readBytes(byte[] bytes, SchemaType type) {
        ByteBuffer halves = ByteBuffer.wrap(bytes);
        return type.is(UUID.class) && bytes.length == UUID_BYTES
                ? new UUID(halves.getLong(), halves.getLong()).toString()
                : bytes;
    }
}
