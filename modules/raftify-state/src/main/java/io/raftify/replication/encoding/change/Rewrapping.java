package io.raftify.replication.encoding.change;

import io.raftify.replication.encoding.Redacted;
import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.encoding.exact.ConstantTags;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.encoding.format.KotlinValues;
import io.raftify.replication.encoding.format.Wrappers;
import io.raftify.replication.encoding.schema.WrittenForms;
import io.raftify.replication.types.ValueType;
import io.raftify.replication.types.ValueType.Kind;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.exc.MismatchedInputException;

/**
 * Adds and removes the {@link Wrappers} in a stored tree, so that it has those of the type that reads it: {@code 700} becomes
 * {@code {"cents": 700}}, or the reverse. Everything else is copied, and is left to the reader and to {@link Conversions}.
 *
 * @since 0.1.0
 */
@NullMarked
public final class Rewrapping {

    private final CborFormat format;
    private final JsonParser in;
    private final RemovedWrappers removed = new RemovedWrappers();

    /** The argument or the field that holds the current value. */
    private String place = "";

    private Rewrapping(CborFormat format, JsonParser in) {
        this.format = format;
        this.in = in;
    }

    /**
     * Rewrites one value of the state. The caller knows from the stored schema that no map is in the place of a wrapper.
     *
     * @throws UnfitValueException if a wrapper would change its content, or an object with several fields would become one value
     */
    public static byte[] of(CborFormat format, byte[] stored, ValueType type) {
        try (JsonParser in = format.mapper().createParser(stored)) {
            in.nextToken();
            return of(format, in, type);
        }
    }

    /** Rewrites the value at the parser's current token. Without a type, it only copies the value. */
    public static byte[] of(CborFormat format, JsonParser in, @Nullable ValueType type) {
        Rewrapping rewrapping = new Rewrapping(format, in);
        return rewrapping.bytesOf(out -> rewrapping.value(type, out));
    }

    /** Rewrites a result or an event. It loses a wrapper only if the hash of the writer's form {@linkplain RemovedWrappers proves} it. */
    static byte[] ofResult(CborFormat format, byte[] stored, ValueType type, long form) {
        try (JsonParser in = format.mapper().createParser(stored)) {
            in.nextToken();
            Rewrapping rewrapping = new Rewrapping(format, in);
            byte[] rewritten = rewrapping.bytesOf(out -> rewrapping.value(type, out));
            rewrapping.removed.requireIn(form, edit -> WrittenForms.words(type, "", edit));
            return rewritten;
        }
    }

    /**
     * Rewrites the arguments that are trees, and copies the values that follow their array.
     *
     * @param form the hash of the writer's form; with 0, no argument can lose a wrapper
     */
    static byte[] ofArguments(CborFormat format, byte[] stored, List<ValueType> types, IntPredicate isTree, long form) {
        try (JsonParser in = format.mapper().createParser(stored)) {
            if (in.nextToken() != JsonToken.START_ARRAY) {
                return stored;
            }
            Rewrapping rewrapping = new Rewrapping(format, in);
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            all.writeBytes(rewrapping.bytesOf(out -> rewrapping.array(
                    i -> {
                        rewrapping.place = String.valueOf(i);
                        return i < types.size() && isTree.test(i) ? types.get(i) : null;
                    },
                    out)));
            rewrapping.removed.requireIn(
                    form,
                    edit -> IntStream.range(0, types.size())
                            .mapToObj(i -> WrittenForms.words(types.get(i), String.valueOf(i), edit))
                            .collect(Collectors.joining(", ", "(", ")")));
            int end = (int) in.currentLocation().getByteOffset();
            all.write(stored, end, stored.length - end);
            return all.toByteArray();
        }
    }

    private byte[] bytesOf(Consumer<JsonGenerator> writing) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator out = format.mapper().createGenerator(bytes)) {
            writing.accept(out);
        }
        return bytes.toByteArray();
    }

    private void value(@Nullable ValueType declared, JsonGenerator out) {
        JsonToken token = in.currentToken();
        ValueType type = declared;
        while (type != null && (type.kind() == Kind.OPTIONAL || type.kind() == Kind.HOLDER)) {
            type = type.content();
        }
        if (type != null && type.kind() == Kind.SEALED && token != JsonToken.START_ARRAY) {
            type = partOf(type, "");
        }
        if (token == null) {
            throw new UnfitValueException("a value is missing");
        } else if (token != JsonToken.VALUE_NULL && type != null && Wrappers.isPlain(type)) {
            unwrap(type, out);
        } else {
            copy(type, out);
        }
    }

    private void copy(@Nullable ValueType type, JsonGenerator out) {
        JsonToken token = in.currentToken();
        if (token == JsonToken.START_OBJECT) {
            object(type, out);
        } else if (token == JsonToken.VALUE_NULL) {
            ConstantTags.write(Math.max(0, ConstantTags.at(in)), out);
            out.writeNull();
        } else if (type != null && Wrappers.isWrapper(type)) {
            wrap(type, out);
        } else if (token == JsonToken.START_ARRAY) {
            array(elementsOf(type), out);
        } else {
            out.copyCurrentEventExact(in);
        }
    }

    private void object(@Nullable ValueType type, JsonGenerator out) {
        ConstantTags.write(Math.max(0, ConstantTags.at(in)), out);
        out.writeStartObject();
        String outer = place;
        for (String name = in.nextName(); name != null; name = in.nextName()) {
            place = type != null && type.isObject() ? WrittenForms.placeOf(type, name) : outer;
            if (type != null && KotlinValues.wrapsScalar(type.raw()) && partOf(type, name) == null) {
                removed.addProperty(outer, type, name);
            }
            out.writeName(name);
            in.nextToken();
            value(type == null ? null : type.kind() == Kind.MAP ? type.content() : partOf(type, name), out);
        }
        place = outer;
        out.writeEndObject();
    }

    private void array(IntFunction<@Nullable ValueType> elements, JsonGenerator out) {
        out.writeStartArray();
        for (int i = 0; in.nextToken() != JsonToken.END_ARRAY; i++) {
            value(elements.apply(i), out);
        }
        out.writeEndArray();
    }

    /** A name that is followed by an object is a subtype, and must not become a list of two values. */
    private IntFunction<@Nullable ValueType> elementsOf(@Nullable ValueType type) {
        @Nullable String[] tag = new String[1];
        return index -> {
            if (index == 0 && in.hasToken(JsonToken.VALUE_STRING)) {
                tag[0] = in.getString();
            }
            if (type == null) {
                return null;
            } else if (tag[0] != null && in.currentToken().isStructStart()) {
                return type.kind() == Kind.SEALED && in.isExpectedStartObjectToken() ? partOf(type, tag[0]) : null;
            }
            return type.kind() == Kind.ARRAY || type.kind() == Kind.COLLECTION ? type.content() : null;
        };
    }

    private static @Nullable ValueType partOf(ValueType type, String name) {
        for (ValueType.Part part : type.parts()) {
            if (part.name().equals(name)) {
                return part.type();
            }
        }
        return null;
    }

    private void wrap(ValueType type, JsonGenerator out) {
        byte[] content = bytesOf(inner -> value(type.content(), inner));
        Consumer<JsonGenerator> wrapping = target -> {
            try (JsonParser stored = format.mapper().createParser(content)) {
                stored.nextToken();
                target.writeStartObject().writeName(type.parts().get(0).name());
                new Rewrapping(format, stored).value(null, target);
                target.writeEndObject();
            }
        };
        try {
            Wrappers.requireContent(
                    format.reader(type.resolvable()).readValue(bytesOf(wrapping)),
                    format.reader(type.content().resolvable()).readValue(content));
        } catch (MismatchedInputException unfit) {
            throw new UnfitValueException("a stored value does not fit " + type + ": " + Redacted.reason(unfit));
        }
        wrapping.accept(out);
    }

    /** Copies a plain value without the wrappers around it, if it has any. */
    private void unwrap(ValueType type, JsonGenerator out) {
        List<String> fields = new ArrayList<>();
        while (in.isExpectedStartObjectToken()) {
            String field = in.nextName();
            if (field == null || !Wrappers.isFieldName(field)) {
                throw noWrapper(type);
            }
            fields.add(field);
            in.nextToken();
        }
        removed.add(place, type, fields);
        copy(type, out);
        for (int i = 0; i < fields.size(); i++) {
            if (in.nextToken() != JsonToken.END_OBJECT) {
                throw noWrapper(type);
            }
        }
    }

    private static UnfitValueException noWrapper(ValueType type) {
        return new UnfitValueException("an object or a map cannot be read as " + type);
    }
}
