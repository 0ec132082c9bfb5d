package io.raftify.replication.stored;

import io.raftify.replication.encoding.exact.ConstantTags;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.encoding.schema.SchemaType;
import java.io.ByteArrayOutputStream;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Writes out the nulls that the rows of another version omit, so that a conversion treats them as stored values. Without them, a field
 * that is no longer {@linkplain io.raftify.annotation.Added marked} would get its default, or 0.
 *
 * @param names the fields that the writer has marked, in any of its classes
 * @param valueType the writer's type of the values
 */
record OmittedNulls(List<String> names, SchemaType valueType) {

    static final OmittedNulls NONE = new OmittedNulls(List.of(), SchemaType.UNKNOWN);

    byte[] restore(byte[] stored, CborFormat cbor) {
        if (names.isEmpty()) {
            return stored;
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonParser in = cbor.mapper().createParser(stored);
                JsonGenerator out = cbor.mapper().createGenerator(bytes)) {
            in.nextToken();
            value(valueType, in, out);
        }
        return bytes.toByteArray();
    }

    private void value(SchemaType declared, JsonParser in, JsonGenerator out) {
        SchemaType type = declared;
        while (type.is(Optional.class)) {
            type = type.argument(0);
        }
        if (in.hasToken(JsonToken.START_OBJECT)) {
            object(type.isSealed() ? type.subtype("") : type, in, out);
        } else if (in.hasToken(JsonToken.START_ARRAY)) {
            array(type, in, out);
        } else {
            if (in.hasToken(JsonToken.VALUE_NULL)) {
                copyTag(in, out);
            }
            out.copyCurrentEventExact(in);
        }
    }

    private void object(SchemaType type, JsonParser in, JsonGenerator out) {
        copyTag(in, out);
        out.writeStartObject();
        Set<String> present = new HashSet<>();
        for (String name = in.nextName(); name != null; name = in.nextName()) {
            present.add(name);
            out.writeName(name);
            in.nextToken();
            value(type.isMap() ? type.argument(1) : type.field(name), in, out);
        }
        for (String name : names) {
            if (type.hasField(name) && present.add(name)) {
                out.writeNullProperty(name);
            }
        }
        out.writeEndObject();
    }

    /** A value of a sealed type is an array of its subtype's name and its content. */
    private void array(SchemaType type, JsonParser in, JsonGenerator out) {
        out.writeStartArray();
        SchemaType element = type.argument(0);
        for (int i = 0; in.nextToken() != JsonToken.END_ARRAY; i++) {
            if (i == 0 && type.isSealed() && in.hasToken(JsonToken.VALUE_STRING)) {
                element = type.subtype(in.getString());
            }
            value(element, in, out);
        }
        out.writeEndArray();
    }

    private static void copyTag(JsonParser in, JsonGenerator out) {
        ConstantTags.write(Math.max(0, ConstantTags.at(in)), out);
    }
}
