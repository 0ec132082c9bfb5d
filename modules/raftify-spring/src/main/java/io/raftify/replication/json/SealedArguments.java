package io.raftify.replication.json;

import io.raftify.replication.encoding.format.JsonForms;
import io.raftify.replication.types.SealedTypes;
import io.raftify.replication.types.SealedTypes.Subtype;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.util.JsonParserSequence;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.AbstractDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.jsontype.TypeDeserializer;
import tools.jackson.databind.util.TokenBuffer;

/** Reads a sealed type for which the application's mapper has no deserializer, in the form of {@link JsonResults}. */
@NullMarked
final class SealedArguments extends ValueDeserializerModifier {

    private static final long serialVersionUID = 1L;

    @Override
    public ValueDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription.Supplier description, ValueDeserializer<?> deserializer) {
        return deserializer instanceof AbstractDeserializer
                        && SealedTypes.hasSubtypes(description.getBeanClass())
                        && config.getAnnotationIntrospector()
                                        .findPolymorphicTypeInfo(config, description.getClassInfo())
                                == null
                ? new Reader(description.getType())
                : deserializer;
    }

    private static final class Reader extends ValueDeserializer<Object> {

        private final JavaType sealed;
        private final Map<String, Subtype> subtypes;

        Reader(JavaType sealed) {
            this.sealed = sealed;
            this.subtypes = JsonResults.byName(SealedTypes.subtypesOf(JsonForms.springType(sealed)));
        }

        /** For a property with its own {@code @JsonTypeInfo}. */
        @Override
        public Object deserializeWithType(JsonParser in, DeserializationContext context, TypeDeserializer types) {
            return types.deserializeTypedFromObject(in, context);
        }

        @Override
        public @Nullable Object deserialize(JsonParser in, DeserializationContext context) {
            if (in.hasToken(JsonToken.VALUE_STRING)) {
                return read(enumWith(in), in, context);
            }
            if (!in.isExpectedStartObjectToken()) {
                throw needsType(in, "");
            }
            // The fields before the type are read again once it is known.
            TokenBuffer before = context.bufferForInputBuffering(in);
            before.writeStartObject();
            while (in.nextToken() == JsonToken.PROPERTY_NAME
                    && !in.currentName().equals(JsonResults.TYPE)) {
                before.copyCurrentStructure(in);
            }
            Subtype subtype;
            if (in.hasToken(JsonToken.END_OBJECT)) {
                before.writeEndObject();
                subtype = original(in);
            } else {
                subtype = named(in);
            }
            in.clearCurrentToken();
            JsonParser fields = JsonParserSequence.createFlattened(false, before.asParser(context, in), in);
            fields.nextToken();
            return subtype.type().toClass().isEnum()
                    ? readWrapped(subtype, fields, context)
                    : read(subtype, fields, context);
        }

        private Subtype named(JsonParser in) {
            in.nextToken();
            Subtype subtype = in.hasToken(JsonToken.VALUE_STRING) ? subtypes.get(in.getString()) : null;
            if (subtype == null) {
                throw needsType(in, ", not '" + StringUtils.truncate(in.getString()) + "'");
            }
            return subtype;
        }

        private Subtype original(JsonParser in) {
            return subtypes.values().stream()
                    .filter(Subtype::original)
                    .findFirst()
                    .orElseThrow(() -> needsType(in, ""));
        }

        private Subtype enumWith(JsonParser in) {
            String text = in.getString();
            List<Subtype> enums = subtypes.values().stream()
                    .filter(each -> each.type().toClass().isEnum())
                    .toList();
            List<Subtype> matching = enums.size() == 1
                    ? enums
                    : enums.stream()
                            .filter(each -> Stream.of(each.type().toClass().getEnumConstants())
                                    .anyMatch(constant ->
                                            ((Enum<?>) constant).name().equals(text)
                                                    || constant.toString().equals(text)))
                            .toList();
            return matching.size() == 1 ? matching.get(0) : original(in);
        }

        private @Nullable Object readWrapped(Subtype subtype, JsonParser in, DeserializationContext context) {
            if (JsonResults.VALUE.equals(in.nextName()) && in.nextToken() != JsonToken.VALUE_NULL) {
                Object constant = read(subtype, in, context);
                if (in.nextToken() == JsonToken.END_OBJECT) {
                    return constant;
                }
            }
            throw MismatchedInputException.from(
                    in, sealed, "A constant of " + subtype.name() + " needs the field 'value', and no other");
        }

        private static @Nullable Object read(Subtype subtype, JsonParser in, DeserializationContext context) {
            return context.findContextualValueDeserializer(
                            JsonForms.jacksonType(subtype.type(), context.getTypeFactory()), null)
                    .deserialize(in, context);
        }

        private MismatchedInputException needsType(JsonParser in, String found) {
            return MismatchedInputException.from(
                    in,
                    sealed,
                    "A " + sealed.getRawClass().getSimpleName() + " needs the field '" + JsonResults.TYPE
                            + "' with one of " + subtypes.keySet() + found);
        }

        @Override
        public boolean isCachable() {
            return true;
        }
    }
}
