package io.raftify.replication.encoding.format;

import java.time.Instant;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.ext.javatime.deser.InstantDeserializer;
import tools.jackson.databind.ext.javatime.deser.LocalDateDeserializer;
import tools.jackson.databind.ext.javatime.deser.LocalDateTimeDeserializer;

/**
 * Reads dates and times only from what they are written as. Jackson's own readers hand on whatever object a parser has
 * embedded, unlooked at; from CBOR that is an array of bytes, which would turn up as an {@link java.time.Instant}. The
 * usual texts are read by {@link IsoTimes}.
 */
final class WrittenTimes extends ValueDeserializerModifier {

    @Override
    public ValueDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription.Supplier description, ValueDeserializer<?> deserializer) {
        return description.getBeanClass().getPackageName().equals("java.time")
                ? new NotEmbedded(deserializer)
                : deserializer;
    }

    private static final class NotEmbedded extends DelegatingDeserializer {

        private final @Nullable Function<String, @Nullable Object> usualText;

        NotEmbedded(ValueDeserializer<?> delegate) {
            super(delegate);
            usualText = parserFor(delegate);
        }

        private static @Nullable Function<String, @Nullable Object> parserFor(ValueDeserializer<?> standard) {
            if (standard instanceof InstantDeserializer<?> && standard.handledType() == Instant.class) {
                return IsoTimes::parseInstant;
            }
            if (standard instanceof LocalDateTimeDeserializer) {
                return IsoTimes::parseDateTime;
            }
            return standard instanceof LocalDateDeserializer ? IsoTimes::parseDate : null;
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> delegate) {
            return new NotEmbedded(delegate);
        }

        @Override
        public @Nullable Object deserialize(JsonParser parser, DeserializationContext context) {
            Object usual = usualText != null && parser.hasToken(JsonToken.VALUE_STRING)
                    ? usualText.apply(parser.getString())
                    : null;
            if (usual != null) {
                return usual;
            }
            return parser.currentToken() == JsonToken.VALUE_EMBEDDED_OBJECT
                    ? context.handleUnexpectedToken(context.constructType(handledType()), parser)
                    : super.deserialize(parser, context);
        }
    }
}
