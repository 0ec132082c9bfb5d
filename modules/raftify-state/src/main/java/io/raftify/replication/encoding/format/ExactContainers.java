package io.raftify.replication.encoding.format;

import io.raftify.replication.encoding.containers.ContainerKind;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.type.CollectionType;
import tools.jackson.databind.type.MapType;

/**
 * Reads containers within values as they were written at first: an array of two, the number of a {@link ContainerKind} and the
 * content.
 */
final class ExactContainers extends ValueDeserializerModifier {

    @Override
    public ValueDeserializer<?> modifyCollectionDeserializer(
            DeserializationConfig config,
            CollectionType type,
            BeanDescription.Supplier description,
            ValueDeserializer<?> deserializer) {
        return new AsNumbered(type, deserializer);
    }

    @Override
    public ValueDeserializer<?> modifyMapDeserializer(
            DeserializationConfig config,
            MapType type,
            BeanDescription.Supplier description,
            ValueDeserializer<?> deserializer) {
        return new AsNumbered(type, deserializer);
    }

    private static final class AsNumbered extends DelegatingDeserializer {

        private final JavaType declared;

        /** Of the keys and values of a map. */
        private final @Nullable ValueDeserializer<Object> keys;

        private final @Nullable ValueDeserializer<Object> values;

        AsNumbered(JavaType declared, ValueDeserializer<?> content) {
            this(declared, content, null, null);
        }

        private AsNumbered(
                JavaType declared,
                ValueDeserializer<?> content,
                @Nullable ValueDeserializer<Object> keys,
                @Nullable ValueDeserializer<Object> values) {
            super(content);
            this.declared = declared;
            this.keys = keys;
            this.values = values;
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> content) {
            return new AsNumbered(declared, content, keys, values);
        }

        /** Only here it is known what was declared: the reader of a {@code List} is made for an {@code ArrayList}. */
        @Override
        public ValueDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty property) {
            JavaType asked = context.getContextualType();
            JavaType type = asked != null ? asked : declared;
            ValueDeserializer<?> content = context.handleSecondaryContextualization(_delegatee, property, declared);
            return type.isMapLikeType()
                    ? new AsNumbered(
                            type,
                            content,
                            context.findContextualValueDeserializer(type.getKeyType(), property),
                            context.findContextualValueDeserializer(type.getContentType(), property))
                    : new AsNumbered(type, content);
        }

        @Override
        @SuppressWarnings("unchecked")
        public @Nullable Object deserialize(JsonParser parser, DeserializationContext context) {
            if (!parser.isExpectedStartArrayToken() || parser.nextToken() != JsonToken.VALUE_NUMBER_INT) {
                return context.handleUnexpectedToken(declared, parser);
            }
            ContainerKind kind = ContainerKind.numbered(parser.getIntValue());
            if (kind == null) {
                return context.reportInputMismatch(
                        declared, "a container of kind %d is not known to this version", parser.getIntValue());
            }
            parser.nextToken();
            // Of a type that was changed since: what the type of today is by default.
            boolean same = kind.is(declared.getRawClass());
            Object container = same ? kind.empty(elements()) : _delegatee.getEmptyValue(context);
            if (container instanceof Map<?, ?> && parser.isExpectedStartArrayToken()) {
                readPairs((Map<@Nullable Object, @Nullable Object>) container, parser, context);
            } else if (container instanceof Map<?, ?> && elements().isEnum() && parser.isExpectedStartObjectToken()) {
                readEnumKeys((Map<Object, @Nullable Object>) container, parser, context);
            } else {
                container = ((ValueDeserializer<Object>) _delegatee).deserialize(parser, context, container);
            }
            if (parser.nextToken() != JsonToken.END_ARRAY) {
                return context.handleUnexpectedToken(declared, parser);
            }
            return same ? kind.finish(container) : container;
        }

        /** Jackson reads enum keys only into an {@code EnumMap}, which would lose the map's kind and order. */
        private void readEnumKeys(
                Map<Object, @Nullable Object> map, JsonParser parser, DeserializationContext context) {
            KeyDeserializer names = context.findKeyDeserializer(declared.getKeyType(), null);
            for (String name = parser.nextName(); name != null; name = parser.nextName()) {
                parser.nextToken();
                map.put(names.deserializeKey(name, context), read(values, parser, context));
            }
        }

        /** Maps were written as objects before, which have no null for a key. */
        private void readPairs(
                Map<@Nullable Object, @Nullable Object> map, JsonParser parser, DeserializationContext context) {
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                Object key = parser.currentToken() == JsonToken.VALUE_NULL ? null : read(keys, parser, context);
                parser.nextToken();
                map.put(key, read(values, parser, context));
            }
        }

        private static @Nullable Object read(
                @Nullable ValueDeserializer<Object> as, JsonParser parser, DeserializationContext context) {
            ValueDeserializer<Object> reader = Objects.requireNonNull(as, "resolved");
            return parser.currentToken() == JsonToken.VALUE_NULL
                    ? reader.getNullValue(context)
                    : reader.deserialize(parser, context);
        }

        private Class<?> elements() {
            return (Map.class.isAssignableFrom(declared.getRawClass())
                            ? declared.getKeyType()
                            : declared.getContentType())
                    .getRawClass();
        }

        @Override
        public @Nullable Object deserialize(JsonParser parser, DeserializationContext context, Object into) {
            return deserialize(parser, context);
        }
    }
}
