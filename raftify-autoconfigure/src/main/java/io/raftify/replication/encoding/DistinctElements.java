package io.raftify.replication.encoding;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.type.CollectionType;
import tools.jackson.databind.type.MapType;

/** Rejects stored elements that a set or map would merge, as after a change from a list, or of the element type. */
final class DistinctElements extends ValueDeserializerModifier {

    @Override
    public ValueDeserializer<?> modifyCollectionDeserializer(
            DeserializationConfig config,
            CollectionType type,
            BeanDescription.Supplier description,
            ValueDeserializer<?> deserializer) {
        return type.isTypeOrSubTypeOf(Set.class) ? new Counted(type, deserializer) : deserializer;
    }

    @Override
    public ValueDeserializer<?> modifyMapDeserializer(
            DeserializationConfig config,
            MapType type,
            BeanDescription.Supplier description,
            ValueDeserializer<?> deserializer) {
        return type.getKeyType().hasRawClass(String.class) ? deserializer : new Counted(type, deserializer);
    }

    private static final class Counted extends DelegatingDeserializer {

        private final JavaType type;

        Counted(JavaType type, ValueDeserializer<?> delegate) {
            super(delegate);
            this.type = type;
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> delegate) {
            return new Counted(type, delegate);
        }

        @Override
        @SuppressWarnings("unchecked")
        public Object deserialize(JsonParser parser, DeserializationContext context) {
            Object container = _delegatee.getEmptyValue(context);
            if (container instanceof Map<?, ?> map) {
                fill((Map<Object, @Nullable Object>) map, parser, context);
            } else {
                fill((Collection<@Nullable Object>) container, parser, context);
            }
            return container;
        }

        private void fill(Collection<@Nullable Object> set, JsonParser parser, DeserializationContext context) {
            List<@Nullable Object> stored = context.readValue(
                    parser, context.getTypeFactory().constructCollectionType(List.class, type.getContentType()));
            set.addAll(stored);
            requireAll(stored.size(), set.size(), "elements of a Set");
        }

        private void fill(Map<Object, @Nullable Object> map, JsonParser parser, DeserializationContext context) {
            Map<String, @Nullable Object> stored = context.readValue(
                    parser,
                    context.getTypeFactory()
                            .constructMapType(
                                    LinkedHashMap.class, context.constructType(String.class), type.getContentType()));
            KeyDeserializer keys = context.findKeyDeserializer(type.getKeyType(), null);
            stored.forEach((key, value) -> map.put(keys.deserializeKey(key, context), value));
            requireAll(stored.size(), map.size(), "keys of a Map");
        }

        private static void requireAll(int stored, int kept, String what) {
            if (kept != stored) {
                throw new UnfitValueException(stored + " stored values would become " + kept + " " + what);
            }
        }
    }
}
