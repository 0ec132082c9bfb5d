package io.raftify.replication.encoding;

import java.math.BigDecimal;
import java.util.Set;
import tools.jackson.core.JsonParser;
import tools.jackson.core.util.JsonParserDelegate;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.type.ArrayType;

/** Rejects a stored number that its field's new type would round or wrap. Jackson checks only short, int and long. */
final class ExactNumbers extends ValueDeserializerModifier {

    private static final Set<Class<?>> LOSSY =
            Set.of(byte.class, Byte.class, float.class, Float.class, double.class, Double.class);

    @Override
    public ValueDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription.Supplier description, ValueDeserializer<?> deserializer) {
        return LOSSY.contains(description.getBeanClass()) ? new Checked(deserializer) : deserializer;
    }

    @Override
    public ValueDeserializer<?> modifyArrayDeserializer(
            DeserializationConfig config,
            ArrayType type,
            BeanDescription.Supplier description,
            ValueDeserializer<?> deserializer) {
        return type.getContentType().isPrimitive()
                        && LOSSY.contains(type.getContentType().getRawClass())
                ? new Checked(deserializer)
                : deserializer;
    }

    private static final class Checked extends DelegatingDeserializer {

        Checked(ValueDeserializer<?> delegate) {
            super(delegate);
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> delegate) {
            return new Checked(delegate);
        }

        @Override
        public Object deserialize(JsonParser parser, DeserializationContext context) {
            return super.deserialize(new ExactParser(parser), context);
        }
    }

    private static final class ExactParser extends JsonParserDelegate {

        ExactParser(JsonParser delegate) {
            super(delegate);
        }

        @Override
        public byte getByteValue() {
            return exact(getNumberValue(), super.getByteValue());
        }

        @Override
        public float getFloatValue() {
            return exact(getNumberValue(), super.getFloatValue());
        }

        @Override
        public double getDoubleValue() {
            return exact(getNumberValue(), super.getDoubleValue());
        }

        private <N extends Number> N exact(Number stored, N read) {
            boolean same = (stored instanceof Double || stored instanceof Float)
                    ? Double.compare(stored.doubleValue(), read.doubleValue()) == 0
                    : Double.isFinite(read.doubleValue())
                            && new BigDecimal(stored.toString()).compareTo(new BigDecimal(read.toString())) == 0;
            if (!same) {
                throw MismatchedInputException.from(this, read.getClass(), "The number does not fit the type");
            }
            return read;
        }
    }
}
