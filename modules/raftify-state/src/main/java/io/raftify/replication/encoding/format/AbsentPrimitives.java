package io.raftify.replication.encoding.format;

import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.util.ClassUtil;

/** Lets a primitive component that was added be zero, although a stored null is rejected. Jackson can treat the two alike. */
final class AbsentPrimitives extends ValueDeserializerModifier {

    @Override
    public ValueDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription.Supplier description, ValueDeserializer<?> deserializer) {
        Class<?> type = description.getBeanClass();
        return type.isPrimitive() && type != void.class
                ? new ZeroIfAbsent(deserializer, ClassUtil.defaultValue(type))
                : deserializer;
    }

    private static final class ZeroIfAbsent extends DelegatingDeserializer {

        private final Object zero;

        ZeroIfAbsent(ValueDeserializer<?> delegate, Object zero) {
            super(delegate);
            this.zero = zero;
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> delegate) {
            return new ZeroIfAbsent(delegate, zero);
        }

        @Override
        public Object getAbsentValue(DeserializationContext context) {
            return zero;
        }
    }
}
