package io.raftify.replication.encoding.format;

import io.raftify.replication.encoding.exact.ConstantTags;
import io.raftify.replication.types.Constants;
import io.raftify.replication.types.ValueType;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.module.SimpleModule;

/**
 * Restores {@linkplain ConstantTags constants}, and resolves the fields of a class in a large model at its first use. Jackson would
 * resolve the whole model in one recursion, and overflow the stack.
 */
final class ObjectReaders extends ValueDeserializerModifier {

    private static final long serialVersionUID = 1L;

    private ObjectReaders() {}

    /** To be added first, so that it wraps the readers of other modules. */
    static JacksonModule module() {
        return new SimpleModule("raftify-objects").setDeserializerModifier(new ObjectReaders());
    }

    @Override
    public ValueDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription.Supplier description, ValueDeserializer<?> deserializer) {
        ValueType type = ValueType.of(description.getBeanClass());
        return type.isObject()
                        && deserializer instanceof ValueInstantiator.Gettable
                        && (type.isLarge() || Constants.areDeclaredFor(type.raw()))
                ? new Reader(deserializer, type.isLarge())
                : deserializer;
    }

    private static final class Reader extends DelegatingDeserializer implements ValueInstantiator.Gettable {

        private volatile boolean deferred;

        Reader(ValueDeserializer<?> fields, boolean deferred) {
            super(fields);
            this.deferred = deferred;
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> fields) {
            return new Reader(fields, deferred);
        }

        @Override
        public ValueInstantiator getValueInstantiator() {
            return ((ValueInstantiator.Gettable) _delegatee).getValueInstantiator();
        }

        @Override
        public void resolve(DeserializationContext context) {
            if (!deferred) {
                super.resolve(context);
            }
        }

        private synchronized void resolveDeferred(DeserializationContext context) {
            if (deferred) {
                super.resolve(context);
                deferred = false;
            }
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) {
            if (deferred) {
                resolveDeferred(context);
            }
            int tag = ConstantTags.at(in);
            return ConstantTags.resolve(tag, super.deserialize(in, context));
        }
    }
}
