package io.raftify.replication.encoding.format;

import io.raftify.replication.hash.ElementHashes;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.type.CollectionType;
import tools.jackson.databind.type.MapType;

/**
 * Writes a container whose order says nothing as the {@linkplain ElementHashes sum of its elements' hashes}, however deep
 * within a value it is. For digests only: it cannot be read back.
 */
final class UnorderedContainers extends ValueSerializerModifier {

    /** Writes a key that is null as a name that no sensible key has. */
    static final class NullKey extends ValueSerializer<Object> {

        @Override
        public void serialize(@Nullable Object none, JsonGenerator generator, SerializationContext context) {
            generator.writeName("\0null\0");
        }
    }

    @Override
    public ValueSerializer<?> modifyCollectionSerializer(
            SerializationConfig config,
            CollectionType type,
            BeanDescription.Supplier description,
            ValueSerializer<?> serializer) {
        return new Summed(type, serializer);
    }

    @Override
    public ValueSerializer<?> modifyMapSerializer(
            SerializationConfig config,
            MapType type,
            BeanDescription.Supplier description,
            ValueSerializer<?> serializer) {
        return new Summed(type, serializer);
    }

    private static final class Summed extends ValueSerializer<Object> {

        private final JavaType type;
        private final ValueSerializer<Object> inOrder;
        private final ValueSerializer<Object> keys;
        private final ValueSerializer<Object> elements;

        /** As it is found, before it is known what its parts are written by. */
        @SuppressWarnings("unchecked")
        Summed(JavaType type, ValueSerializer<?> inOrder) {
            this(type, inOrder, (ValueSerializer<Object>) inOrder, (ValueSerializer<Object>) inOrder);
        }

        @SuppressWarnings("unchecked")
        Summed(
                JavaType type,
                ValueSerializer<?> inOrder,
                ValueSerializer<Object> keys,
                ValueSerializer<Object> elements) {
            this.type = type;
            this.inOrder = (ValueSerializer<Object>) inOrder;
            this.keys = keys;
            this.elements = elements;
        }

        @Override
        public void resolve(SerializationContext context) {
            inOrder.resolve(context);
        }

        @Override
        public ValueSerializer<?> createContextual(SerializationContext context, @Nullable BeanProperty property) {
            ValueSerializer<Object> parts = context.findContentValueSerializer(type.getContentType(), property);
            return new Summed(
                    type,
                    inOrder.createContextual(context, property),
                    type instanceof MapType map ? context.findKeySerializer(map.getKeyType(), property) : parts,
                    parts);
        }

        @Override
        public void serialize(Object container, JsonGenerator generator, SerializationContext context) {
            if (!(container instanceof Set || container instanceof Map)) {
                inOrder.serialize(container, generator, context);
                return;
            }
            ElementHashes hashes = new ElementHashes();
            try (JsonGenerator each =
                    context.tokenStreamFactory().createGenerator(ObjectWriteContext.empty(), hashes)) {
                if (container instanceof Map<?, ?> map) {
                    map.forEach((key, value) -> {
                        each.writeStartObject();
                        writeKey(key, each, context);
                        write(value, each, context);
                        each.writeEndObject();
                        each.flush();
                        hashes.endElement();
                    });
                } else {
                    for (Object element : (Collection<?>) container) {
                        write(element, each, context);
                        each.flush();
                        hashes.endElement();
                    }
                }
            }
            generator.writeBinary(hashes.sum());
        }

        private void writeKey(@Nullable Object key, JsonGenerator each, SerializationContext context) {
            ValueSerializer<Object> as = key != null
                    ? Objects.requireNonNull(keys, "resolved")
                    : context.findNullKeySerializer(((MapType) type).getKeyType(), null);
            as.serialize(key, each, context);
        }

        private void write(@Nullable Object value, JsonGenerator each, SerializationContext context) {
            if (value == null) {
                each.writeNull();
            } else {
                Objects.requireNonNull(elements, "resolved").serialize(value, each, context);
            }
        }

        @Override
        public Class<?> handledType() {
            return type.getRawClass();
        }
    }
}
