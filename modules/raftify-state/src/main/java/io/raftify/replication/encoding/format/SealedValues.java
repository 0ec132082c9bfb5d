package io.raftify.replication.encoding.format;

import com.fasterxml.jackson.annotation.JsonFormat;
import io.raftify.replication.encoding.JacksonTypes;
import io.raftify.replication.encoding.Redacted;
import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.types.SealedTypes;
import io.raftify.replication.types.SealedTypes.Subtype;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.deser.Deserializers;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.Serializers;

/**
 * Serializes a value of a sealed type as {@code ["Card", {...}]}, or {@code ["Method", ["CASH"]]} for an enum constant. Part of the
 * persistent format. No record or list has this form, so a version that declares one in that place fails instead of misreading the value.
 * The {@linkplain Subtype#original() original subtype} is serialized as if it were the declared type.
 */
@NullMarked
final class SealedValues {

    private SealedValues() {}

    static JacksonModule module() {
        return new SimpleModule("raftify-sealed") {
            @Override
            public void setupModule(SetupContext context) {
                context.addSerializers(new Writers());
                context.addDeserializers(new Readers());
            }
        };
    }

    private static final class Writers implements Serializers {

        @Override
        public @Nullable ValueSerializer<?> findSerializer(
                SerializationConfig config,
                JavaType type,
                BeanDescription.Supplier description,
                JsonFormat.Value format) {
            return SealedTypes.hasSubtypes(type.getRawClass()) ? new Writer(type) : null;
        }
    }

    private static final class Readers implements Deserializers {

        @Override
        public @Nullable ValueDeserializer<?> findBeanDeserializer(
                JavaType type, DeserializationConfig config, BeanDescription.Supplier description) {
            return SealedTypes.hasSubtypes(type.getRawClass()) ? new Reader(type) : null;
        }

        @Override
        public boolean hasDeserializerFor(DeserializationConfig config, Class<?> type) {
            return SealedTypes.hasSubtypes(type);
        }
    }

    private static final class Writer extends ValueSerializer<Object> {

        private final JavaType sealed;
        private final Map<Class<?>, Subtype> subtypes = new HashMap<>();

        /** Found at first use, because a subtype may contain the sealed type. */
        private final Map<Class<?>, ValueSerializer<Object>> serializers = new ConcurrentHashMap<>();

        Writer(JavaType sealed) {
            this.sealed = sealed;
            SealedTypes.subtypesOf(JacksonTypes.resolvable(sealed))
                    .forEach(subtype -> subtypes.put(subtype.type().toClass(), subtype));
        }

        @Override
        public void serialize(Object value, JsonGenerator out, SerializationContext context) {
            Class<?> actual = SealedTypes.classOf(value);
            Subtype subtype = subtypes.get(actual);
            if (subtype == null) {
                throw InvalidDefinitionException.from(
                        out, SealedTypes.notPermitted(sealed.getRawClass(), value), sealed);
            }
            ValueSerializer<Object> serializer = serializers.get(actual);
            if (serializer == null) {
                serializer = context.findContentValueSerializer(
                        JacksonTypes.of(subtype.type(), context.getTypeFactory()), null);
                serializers.put(actual, serializer);
            }
            if (subtype.original()) {
                serializer.serialize(value, out, context);
            } else {
                out.writeStartArray(value, 2);
                out.writeString(subtype.name());
                if (actual.isEnum()) {
                    out.writeStartArray(value, 1);
                    serializer.serialize(value, out, context);
                    out.writeEndArray();
                } else {
                    serializer.serialize(value, out, context);
                }
                out.writeEndArray();
            }
        }

        @Override
        public Class<?> handledType() {
            return sealed.getRawClass();
        }
    }

    private static final class Reader extends ValueDeserializer<Object> {

        private final JavaType sealed;
        private final Map<String, Subtype> subtypes = new HashMap<>();
        private final Map<String, ValueDeserializer<Object>> deserializers = new ConcurrentHashMap<>();

        Reader(JavaType sealed) {
            this.sealed = sealed;
            for (Subtype subtype : SealedTypes.subtypesOf(JacksonTypes.resolvable(sealed))) {
                subtypes.put(subtype.name(), subtype);
                subtypes.put(subtype.tag(), subtype);
            }
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) {
            if (!in.isExpectedStartArrayToken()) {
                return read("", in, context);
            }
            if (in.nextToken() != JsonToken.VALUE_STRING || in.getString().isEmpty()) {
                throw malformed(context);
            }
            String name = in.getString();
            JsonToken content = in.nextToken();
            boolean constant = content == JsonToken.START_ARRAY;
            if (constant ? in.nextToken() != JsonToken.VALUE_STRING : content != JsonToken.START_OBJECT) {
                throw malformed(context);
            }
            Object value = read(name, in, context);
            if ((constant && in.nextToken() != JsonToken.END_ARRAY) || in.nextToken() != JsonToken.END_ARRAY) {
                throw malformed(context);
            }
            return value;
        }

        private Object read(String tag, JsonParser in, DeserializationContext context) {
            Subtype subtype = subtypes.get(tag);
            if (subtype == null) {
                throw unfit(context, SealedTypes.unknownTag(sealed.getRawClass(), tag));
            }
            ValueDeserializer<Object> deserializer = deserializers.get(tag);
            if (deserializer == null) {
                deserializer = context.findContextualValueDeserializer(
                        JacksonTypes.of(subtype.type(), context.getTypeFactory()), null);
                deserializers.put(tag, deserializer);
            }
            Object value = deserializer.deserialize(in, context);
            if (value == null) {
                throw malformed(context);
            }
            return value;
        }

        private DatabindException malformed(DeserializationContext context) {
            return unfit(
                    context,
                    "a value was not stored as a subtype of " + handledType().getName());
        }

        /** The cause tells {@link Redacted} that the message has no value in it. */
        private static DatabindException unfit(DeserializationContext context, String problem) {
            return DatabindException.from(context, problem, new UnfitValueException(problem));
        }

        @Override
        public boolean isCachable() {
            return true;
        }

        @Override
        public Class<?> handledType() {
            return sealed.getRawClass();
        }
    }
}
