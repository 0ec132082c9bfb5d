package io.raftify.replication.encoding.format;

import io.raftify.replication.encoding.exact.ConstantTags;
import io.raftify.replication.types.Constants;
import io.raftify.replication.types.SealedTypes;
import io.raftify.replication.types.ValueType;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.ser.PropertyWriter;

/**
 * Writes objects of one class and refuses those of its subclasses: they would be read back as the declared class and
 * lose what they add to it without a word.
 */
final class ExactClassSerializer extends ValueSerializer<Object> {

    /** Shallower objects are not searched for cycles, which soon get this deep. */
    private static final int UNCHECKED_DEPTH = 8;

    private final Class<?> type;
    private final ValueSerializer<Object> fields;

    /** See {@link ObjectReaders}. */
    private volatile boolean deferred;

    ExactClassSerializer(Class<?> type, ValueSerializer<Object> fields) {
        this.type = type;
        this.fields = fields;
        this.deferred = ValueType.of(type).isLarge();
    }

    @Override
    public void resolve(SerializationContext context) {
        if (!deferred) {
            fields.resolve(context);
        }
    }

    private synchronized void resolveDeferred(SerializationContext context) {
        if (deferred) {
            fields.resolve(context);
            deferred = false;
        }
    }

    @Override
    @SuppressWarnings("unchecked")
    public ValueSerializer<?> createContextual(SerializationContext context, @Nullable BeanProperty property) {
        ValueSerializer<?> contextual = fields.createContextual(context, property);
        return contextual == fields ? this : new ExactClassSerializer(type, (ValueSerializer<Object>) contextual);
    }

    @Override
    public void serialize(Object value, JsonGenerator generator, SerializationContext context) {
        if (value.getClass() != type) {
            throw InvalidDefinitionException.from(
                    generator,
                    "an object of " + value.getClass().getName() + " was given for the declared class " + type.getName()
                            + ", and would be read back as that one"
                            + SealedTypes.adviceFor(type, value),
                    context.constructType(type));
        }
        if (deferred) {
            resolveDeferred(context);
        }
        if (generator.streamWriteContext().getNestingDepth() > UNCHECKED_DEPTH) {
            rejectCycle(value, generator, context);
        }
        if (context.getAttribute(ConstantTags.class) != null && Constants.needsIdentity(value)) {
            ConstantTags.write(Constants.tagOf(value), generator);
        }
        fields.serialize(value, generator, context);
    }

    private void rejectCycle(Object value, JsonGenerator generator, SerializationContext context) {
        for (var around = generator.streamWriteContext(); around != null; around = around.getParent()) {
            if (around.currentValue() == value) {
                throw InvalidDefinitionException.from(
                        generator,
                        "an object of " + type.getName() + " refers to itself through others",
                        context.constructType(type));
            }
        }
    }

    @Override
    public Iterator<PropertyWriter> properties() {
        return fields.properties();
    }

    @Override
    public Class<?> handledType() {
        return type;
    }
}
