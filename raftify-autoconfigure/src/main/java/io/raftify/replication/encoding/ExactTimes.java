package io.raftify.replication.encoding;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Map;
import java.util.function.Predicate;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.DelegatingDeserializer;

/**
 * Rejects a stored value that its field's new time type would truncate or reinterpret. Jackson guesses the unit of a number, and drops
 * the time of day, the offset or the zone of an ISO 8601 text.
 */
final class ExactTimes extends ValueDeserializerModifier {

    /** Only excludes what Jackson's parser would accept wrongly. */
    private static final Map<Class<?>, Predicate<String>> FITS = Map.of(
            Instant.class, text -> text.endsWith("Z"),
            ZonedDateTime.class, text -> text.contains("T"),
            OffsetDateTime.class, text -> text.contains("T") && !text.endsWith("]"),
            LocalDateTime.class, text -> text.contains("T") && !text.endsWith("Z"),
            LocalDate.class, text -> text.contains("-") && !text.contains("T"),
            LocalTime.class, text -> text.contains(":") && !text.contains("T"),
            Duration.class, text -> text.contains("P"));

    @Override
    public ValueDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription.Supplier description, ValueDeserializer<?> deserializer) {
        Predicate<String> fits = FITS.get(description.getBeanClass());
        return fits == null ? deserializer : new Checked(deserializer, fits);
    }

    private static final class Checked extends DelegatingDeserializer {

        private final Predicate<String> fits;

        Checked(ValueDeserializer<?> delegate, Predicate<String> fits) {
            super(delegate);
            this.fits = fits;
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> delegate) {
            return new Checked(delegate, fits);
        }

        @Override
        public Object deserialize(JsonParser parser, DeserializationContext context) {
            if (!parser.hasToken(JsonToken.VALUE_STRING) || !fits.test(parser.getString())) {
                throw new UnfitValueException(
                        handledType().getName() + " would truncate or reinterpret the stored value");
            }
            return super.deserialize(parser, context);
        }
    }
}
