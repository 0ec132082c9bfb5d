package io.raftify.replication.encoding.exact;

import com.fasterxml.jackson.annotation.JsonFormat;
import io.raftify.replication.encoding.JacksonTypes;
import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.types.Converter;
import io.raftify.replication.types.ValueType;
import java.util.Objects;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.deser.Deserializers;
import tools.jackson.databind.jsontype.TypeDeserializer;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.Serializers;
import tools.jackson.databind.type.CollectionType;
import tools.jackson.databind.type.MapType;

/**
 * Makes a mapper use the {@linkplain ConvertedValues converters}.
 *
 * @since 0.1.0
 */
@SuppressWarnings("serial")
public final class ConverterModule extends SimpleModule {

    private final boolean named;
    private final BiPredicate<JavaType, Boolean> selected;

    /**
     * Creates the module.
     *
     * @param named whether values carry the stored name of their converter
     * @param selected whether a type is converted when it is written (true) or read (false)
     */
    public ConverterModule(boolean named, BiPredicate<JavaType, Boolean> selected) {
        super("raftify-converters");
        this.named = named;
        this.selected = selected;
    }

    @Override
    public void setupModule(SetupContext context) {
        context.addSerializers(new Writers());
        context.addDeserializers(new Readers());
        context.addKeySerializers(new Serializers() {
            @Override
            public @Nullable ValueSerializer<?> findSerializer(
                    SerializationConfig config,
                    JavaType type,
                    BeanDescription.Supplier description,
                    JsonFormat.Value format) {
                return isTextKey(type, true) ? new Writer(type, true) : null;
            }
        });
        context.addKeyDeserializers(
                (type, config, description) -> isTextKey(type, false) ? new KeyReader(type.getRawClass()) : null);
    }

    private boolean converts(JavaType type, boolean writing) {
        return Converter.of(type.getRawClass()) != null && selected.test(type, writing);
    }

    private boolean isTextKey(JavaType type, boolean writing) {
        return converts(type, writing)
                && ValueType.of(JacksonTypes.resolvable(type)).content().raw() == String.class;
    }

    private String nameOf(Class<?> type) {
        return named ? Objects.requireNonNull(Converter.of(type)).storedName() : "";
    }

    private final class Writers implements Serializers {

        @Override
        public @Nullable ValueSerializer<?> findSerializer(
                SerializationConfig config,
                JavaType type,
                BeanDescription.Supplier description,
                JsonFormat.Value format) {
            return converts(type, true) ? new Writer(type, false) : null;
        }

        @Override
        public @Nullable ValueSerializer<?> findCollectionSerializer(
                SerializationConfig config,
                CollectionType type,
                BeanDescription.Supplier description,
                JsonFormat.Value format,
                TypeSerializer types,
                ValueSerializer<Object> elements) {
            return findSerializer(config, type, description, format);
        }

        @Override
        public @Nullable ValueSerializer<?> findMapSerializer(
                SerializationConfig config,
                MapType type,
                BeanDescription.Supplier description,
                JsonFormat.Value format,
                ValueSerializer<Object> keys,
                TypeSerializer types,
                ValueSerializer<Object> values) {
            return findSerializer(config, type, description, format);
        }

        @Override
        public @Nullable ValueSerializer<?> findTreeNodeSerializer(
                SerializationConfig config,
                JavaType type,
                BeanDescription.Supplier description,
                JsonFormat.Value format) {
            return findSerializer(config, type, description, format);
        }
    }

    private final class Readers implements Deserializers {

        @Override
        public @Nullable ValueDeserializer<?> findBeanDeserializer(
                JavaType type, DeserializationConfig config, BeanDescription.Supplier description) {
            return converts(type, false) ? new Reader(type) : null;
        }

        @Override
        public @Nullable ValueDeserializer<?> findTreeNodeDeserializer(
                JavaType type, DeserializationConfig config, BeanDescription.Supplier description) {
            return findBeanDeserializer(type, config, description);
        }

        @Override
        public @Nullable ValueDeserializer<?> findCollectionDeserializer(
                CollectionType type,
                DeserializationConfig config,
                BeanDescription.Supplier description,
                TypeDeserializer types,
                ValueDeserializer<?> elements) {
            return findBeanDeserializer(type, config, description);
        }

        @Override
        public @Nullable ValueDeserializer<?> findMapDeserializer(
                MapType type,
                DeserializationConfig config,
                BeanDescription.Supplier description,
                KeyDeserializer keys,
                TypeDeserializer types,
                ValueDeserializer<?> values) {
            return findBeanDeserializer(type, config, description);
        }

        @Override
        public boolean hasDeserializerFor(DeserializationConfig config, Class<?> type) {
            return Converter.of(type) != null;
        }
    }

    private final class Writer extends ValueSerializer<Object> {

        private final JavaType type;
        private final boolean asKey;

        /** Found at first use, because the stored form may contain the type. */
        private volatile @Nullable ValueSerializer<Object> content;

        Writer(JavaType type, boolean asKey) {
            this.type = type;
            this.asKey = asKey;
        }

        @Override
        public void serialize(Object value, JsonGenerator out, SerializationContext context) {
            Class<?> raw = type.getRawClass();
            Object stored = ConvertedValues.inJackson(() -> ConvertedValues.toStoredExactly(raw, value));
            if (asKey) {
                out.writeName(nameOf(raw) + stored);
            } else if (named) {
                ValueSerializer<Object> known = content;
                if (known == null) {
                    known = context.findContentValueSerializer(
                            ConvertedValues.storedType(type, context.getTypeFactory()), null);
                    content = known;
                }
                out.writeStartObject(value, 1);
                out.writeName(nameOf(raw));
                known.serialize(stored, out, context);
                out.writeEndObject();
            } else {
                context.writeValue(out, stored);
            }
        }
    }

    private final class Reader extends ValueDeserializer<Object> {

        private final JavaType type;
        private volatile @Nullable ValueDeserializer<Object> content;

        Reader(JavaType type) {
            this.type = type;
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) {
            return ConvertedValues.inJackson(() -> read(in, context));
        }

        private Object read(JsonParser in, DeserializationContext context) {
            if (named) {
                ConvertedValues.requireSameConverter(
                        type.getRawClass(), in.isExpectedStartObjectToken() ? String.valueOf(in.nextName()) : "");
                in.nextToken();
            }
            ValueDeserializer<Object> known = content;
            if (known == null) {
                known = context.findContextualValueDeserializer(
                        ConvertedValues.storedType(type, context.getTypeFactory()), null);
                content = known;
            }
            Object stored =
                    in.hasToken(JsonToken.VALUE_NULL) ? known.getNullValue(context) : known.deserialize(in, context);
            if (named && in.nextToken() != JsonToken.END_OBJECT) {
                throw new UnfitValueException("a converted value has more than one part");
            }
            return ConvertedValues.fromStored(type.getRawClass(), stored);
        }

        @Override
        public boolean isCachable() {
            return true;
        }

        @Override
        public Class<?> handledType() {
            return type.getRawClass();
        }
    }

    private final class KeyReader extends KeyDeserializer {

        private final Class<?> type;

        KeyReader(Class<?> type) {
            this.type = type;
        }

        @Override
        public Object deserializeKey(String key, DeserializationContext context) {
            int split = Math.min(key.length(), nameOf(type).length());
            return ConvertedValues.inJackson(() -> {
                if (named) {
                    ConvertedValues.requireSameConverter(type, key.substring(0, split));
                }
                return ConvertedValues.fromStored(type, key.substring(split));
            });
        }
    }
}
