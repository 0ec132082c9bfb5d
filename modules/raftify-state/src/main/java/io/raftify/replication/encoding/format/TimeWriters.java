package io.raftify.replication.encoding.format;

import java.time.Instant;
import java.time.LocalDateTime;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.ext.javatime.ser.InstantSerializer;
import tools.jackson.databind.ext.javatime.ser.LocalDateTimeSerializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.ValueSerializerModifier;

/** Writes the texts of Jackson's serializers with {@link IsoTimes}. Jackson needs no formatter for a {@code LocalDate}. */
@NullMarked
final class TimeWriters extends ValueSerializerModifier {

    private static final long serialVersionUID = 1L;

    private TimeWriters() {}

    static JacksonModule module() {
        return new SimpleModule("raftify-times").setSerializerModifier(new TimeWriters());
    }

    @Override
    public ValueSerializer<?> modifySerializer(
            SerializationConfig config, BeanDescription.Supplier description, ValueSerializer<?> serializer) {
        return serializer instanceof InstantSerializer || serializer instanceof LocalDateTimeSerializer
                ? new Writer(serializer)
                : serializer;
    }

    private static final class Writer extends ValueSerializer<Object> {

        private final ValueSerializer<Object> standard;

        @SuppressWarnings("unchecked")
        Writer(ValueSerializer<?> standard) {
            this.standard = (ValueSerializer<Object>) standard;
        }

        @Override
        public ValueSerializer<?> createContextual(SerializationContext context, @Nullable BeanProperty property) {
            // No property has a format of its own, because FieldsOnlyIntrospector reads none.
            return new Writer(standard.createContextual(context, property));
        }

        @Override
        public void serialize(Object value, JsonGenerator out, SerializationContext context) {
            String text = value.getClass() == handledType() ? format(value) : null;
            if (text != null) {
                out.writeString(text);
            } else {
                standard.serialize(value, out, context);
            }
        }

        private static @Nullable String format(Object time) {
            return time instanceof Instant instant ? IsoTimes.format(instant) : IsoTimes.format((LocalDateTime) time);
        }

        @Override
        public Class<?> handledType() {
            return standard.handledType();
        }
    }
}
