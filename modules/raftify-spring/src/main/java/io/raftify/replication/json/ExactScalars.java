package io.raftify.replication.json;

import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.TokenStreamContext;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.ext.jdk8.OptionalDoubleDeserializer;
import tools.jackson.databind.type.ArrayType;

/**
 * Rejects JSON values and keys that Jackson would wrap, truncate or merge. A fraction still becomes the nearest floating-point number,
 * as a Java literal does.
 */
final class ExactScalars extends ValueDeserializerModifier {

    private static final long serialVersionUID = 1L;

    private static final Set<Class<?>> CHECKED =
            Set.of(Byte.class, Boolean.class, Float.class, Double.class, LocalDate.class, LocalTime.class);

    private static final Pattern WHOLE = Pattern.compile("-?\\d+(\\.0*)?");
    private static final Pattern NOT_ZERO = Pattern.compile("[-+]?[0.]*+[1-9].*");
    private static final Pattern DATE_AND_TIME = Pattern.compile(".*\\dT\\d\\d:.*");
    private static final Pattern MIDNIGHT = Pattern.compile(".*T[0:.]+Z?");

    /** Jackson does not pass this deserializer to modifiers. */
    @SuppressWarnings("unchecked")
    static ValueDeserializer<OptionalDouble> optionalDoubles() {
        return (ValueDeserializer<OptionalDouble>) (ValueDeserializer<?>) new Checked(new OptionalDoubleDeserializer());
    }

    /** The application's own serializers and deserializers are left alone. */
    static boolean isJacksons(Object handler) {
        return handler.getClass().getName().startsWith("tools.jackson.");
    }

    @Override
    public ValueDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription.Supplier description, ValueDeserializer<?> deserializer) {
        return CHECKED.contains(ClassUtils.resolvePrimitiveIfNecessary(description.getBeanClass()))
                        && isJacksons(deserializer)
                ? new Checked(deserializer)
                : deserializer;
    }

    @Override
    public ValueDeserializer<?> modifyArrayDeserializer(
            DeserializationConfig config,
            ArrayType type,
            BeanDescription.Supplier description,
            ValueDeserializer<?> deserializer) {
        Class<?> element = type.getContentType().getRawClass();
        // Not bytes, which clients send as unsigned numbers.
        return (element == float.class || element == double.class || element == boolean.class)
                        && isJacksons(deserializer)
                ? new ByElements(deserializer)
                : deserializer;
    }

    @Override
    public KeyDeserializer modifyKeyDeserializer(DeserializationConfig config, JavaType type, KeyDeserializer keys) {
        if (type.hasRawClass(String.class) || type.isJavaLangObject() || !isJacksons(keys)) {
            return keys;
        }
        return new DistinctKeys(keys);
    }

    private static void requireExact(String text, @Nullable Object value, DeserializationContext context) {
        if (value != null && !isExact(text.strip(), value)) {
            context.reportInputMismatch(
                    value.getClass(), "A %s cannot hold %s, which would become %s", name(value), shorten(text), value);
        }
    }

    private static boolean isExact(String text, Object value) {
        if (value instanceof Byte number) {
            return number >= 0 || text.startsWith("-");
        }
        if (value instanceof Boolean) {
            return !WHOLE.matcher(text).matches() || text.equals("0") || text.equals("1");
        }
        if (value instanceof Float || value instanceof Double) {
            return isExact(text, ((Number) value).doubleValue());
        }
        if (value instanceof OptionalDouble number) {
            return number.isEmpty() || isExact(text, number.getAsDouble());
        }
        if (value instanceof LocalDate || value instanceof LocalTime) {
            return !DATE_AND_TIME.matcher(text).matches()
                    || (value instanceof LocalDate && MIDNIGHT.matcher(text).matches());
        }
        return true;
    }

    private static boolean isExact(String text, double value) {
        if (value == 0 || !Double.isFinite(value)) {
            return !NOT_ZERO.matcher(text).matches();
        }
        if (!WHOLE.matcher(text).matches()) {
            return true;
        }
        // JavaScript prints a large double as its shortest digits, padded with zeros.
        BigDecimal sent = new BigDecimal(text).stripTrailingZeros();
        return new BigDecimal(value).round(new MathContext(sent.precision())).compareTo(sent) == 0;
    }

    private static String name(Object value) {
        return value.getClass().getSimpleName();
    }

    private static String shorten(String text) {
        return StringUtils.truncate(text);
    }

    private static final class DistinctKeys extends KeyDeserializer {

        /** Identifies the keys of the object that is being read at one depth. */
        private record Seen(int depth) {}

        private final KeyDeserializer jackson;

        DistinctKeys(KeyDeserializer jackson) {
            this.jackson = jackson;
        }

        @Override
        public @Nullable Object deserializeKey(String text, DeserializationContext context) {
            Object read = jackson.deserializeKey(text, context);
            // Jackson rounds a float twice, by way of a double.
            Object key = read instanceof Float number && Float.isFinite(number) ? Float.valueOf(text) : read;
            requireExact(text, key, context);
            JsonParser parser = context.getParser();
            if (key != null && parser.hasToken(JsonToken.PROPERTY_NAME) && text.equals(parser.currentName())) {
                requireNew(text, key, parser.streamReadContext(), context);
            }
            return key;
        }

        @SuppressWarnings("unchecked")
        private static void requireNew(
                String text, Object key, TokenStreamContext object, DeserializationContext context) {
            Seen seen = new Seen(object.getNestingDepth());
            if (object.getCurrentIndex() == 0 || context.getAttribute(seen) == null) {
                context.setAttribute(seen, new HashSet<>());
            }
            if (!((Set<Object>) context.getAttribute(seen)).add(key)) {
                context.reportInputMismatch(
                        key.getClass(),
                        "The key '%s' is the same %s as another key of its map",
                        shorten(text),
                        name(key));
            }
        }
    }

    private static final class Checked extends DelegatingDeserializer {

        Checked(ValueDeserializer<?> delegate) {
            super(delegate);
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> delegate) {
            return new Checked(delegate);
        }

        /** A declared pattern says what the text means. */
        @Override
        public ValueDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty property) {
            Checked contextual = (Checked) super.createContextual(context, property);
            return findFormatOverrides(context, property, handledType()).hasPattern()
                    ? contextual._delegatee
                    : contextual;
        }

        @Override
        public @Nullable Object deserialize(JsonParser parser, DeserializationContext context) {
            String text = parser.currentToken().isScalarValue() ? parser.getString() : null;
            Object value = super.deserialize(parser, context);
            if (text != null) {
                requireExact(text, value, context);
            }
            return value;
        }
    }

    /** Jackson reads an array of primitives without the deserializer of its elements. */
    private static final class ByElements extends DelegatingDeserializer {

        ByElements(ValueDeserializer<?> delegate) {
            super(delegate);
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> delegate) {
            return new ByElements(delegate);
        }

        @Override
        public Object deserialize(JsonParser parser, DeserializationContext context) {
            if (!parser.isExpectedStartArrayToken()) {
                return super.deserialize(parser, context);
            }
            Class<?> type = handledType().getComponentType();
            ValueDeserializer<Object> reader = context.findRootValueDeserializer(context.constructType(type));
            List<Object> elements = new ArrayList<>();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                elements.add(
                        parser.hasToken(JsonToken.VALUE_NULL)
                                ? reader.getNullValue(context)
                                : reader.deserialize(parser, context));
            }
            Object array = Array.newInstance(type, elements.size());
            for (int i = 0; i < elements.size(); i++) {
                Array.set(array, i, elements.get(i));
            }
            return array;
        }
    }
}
