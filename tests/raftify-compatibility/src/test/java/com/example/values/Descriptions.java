package com.example.values;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.lang.reflect.Array;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeansException;
import org.springframework.util.ReflectionUtils;

/**
 * Describes values with all that an application can observe: classes, order, transient fields and identity. An object that can have an
 * identity is described once, and is only a number from then on. So a description also shows whether a value is a copy.
 */
final class Descriptions {

    private static final int MAX_DECIMAL_BITS = 256;

    private final IdentityHashMap<Object, Integer> numbers = new IdentityHashMap<>();

    /** Gives the types and messages of all causes, without Spring's wrappers. An internal type may move to another package. */
    static String ofFailure(Throwable failure) {
        List<String> causes = new ArrayList<>();
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (!(cause instanceof BeansException) || cause.getCause() == null) {
                causes.add(cause.getClass().getSimpleName() + ": " + cause.getMessage());
            }
        }
        return String.join(" <- ", causes);
    }

    String of(@Nullable Object value) {
        StringBuilder text = new StringBuilder();
        describe(value, text);
        return text.toString();
    }

    private void describe(@Nullable Object value, StringBuilder text) {
        if (value == null) {
            text.append("null");
            return;
        }
        text.append(nameOf(value.getClass()));
        if (hasIdentity(value)) {
            boolean known = numbers.putIfAbsent(value, numbers.size()) != null;
            text.append('#').append(numbers.get(value));
            if (known) {
                return;
            }
        }
        text.append('(');
        describeContent(value, text);
        text.append(')');
    }

    private void describeContent(Object value, StringBuilder text) {
        if (value instanceof Optional<?> optional) {
            describe(optional.orElse(null), text);
        } else if (value instanceof Map<?, ?> map) {
            if (map instanceof SortedMap<?, ?> sorted) {
                describeOrder(sorted.comparator(), text);
            }
            map.forEach((key, each) -> {
                describe(key, text);
                text.append('=');
                describePart(each, text);
            });
        } else if (value instanceof Collection<?> elements) {
            if (elements instanceof SortedSet<?> sorted) {
                describeOrder(sorted.comparator(), text);
            }
            elements.forEach(each -> describePart(each, text));
        } else if (value instanceof byte[] bytes) {
            text.append(new String(bytes, ISO_8859_1));
        } else if (value.getClass().isArray()) {
            IntStream.range(0, Array.getLength(value)).forEach(i -> describePart(Array.get(value, i), text));
        } else if (isScalar(value)) {
            text.append(ofScalar(value));
        } else {
            describeFields(value, text);
        }
    }

    private void describeFields(Object value, StringBuilder text) {
        ReflectionUtils.doWithFields(
                value.getClass(),
                field -> {
                    field.setAccessible(true);
                    text.append(field.getName()).append('=');
                    describePart(field.get(value), text);
                },
                field -> !Modifier.isStatic(field.getModifiers()));
    }

    private void describePart(@Nullable Object part, StringBuilder text) {
        describe(part, text);
        text.append(';');
    }

    private static void describeOrder(@Nullable Comparator<?> comparator, StringBuilder text) {
        if (comparator != null) {
            text.append("sorted by ").append(nameOf(comparator.getClass())).append(';');
        }
    }

    /** Whether the JDK's immutable containers are shared does not matter to a correct program. */
    private static boolean hasIdentity(Object value) {
        if (value instanceof Collection<?> || value instanceof Map<?, ?>) {
            return !value.getClass().getName().startsWith("java.util.ImmutableCollections");
        }
        return value.getClass().isArray() || !isScalar(value);
    }

    private static boolean isScalar(Object value) {
        return value instanceof Enum<?> || value instanceof Number || isOfJdk(value.getClass());
    }

    private static boolean isOfJdk(Class<?> type) {
        return type.getModule().isNamed();
    }

    private static String ofScalar(Object value) {
        if (value instanceof Enum<?> constant) {
            return constant.name();
        } else if (value instanceof BigInteger number) {
            // The decimal digits of a huge number take seconds.
            return number.bitLength() <= MAX_DECIMAL_BITS
                    ? number.toString()
                    : "0x" + HexFormat.of().formatHex(number.toByteArray());
        } else if (value instanceof BigDecimal number) {
            return ofScalar(number.unscaledValue()) + " scale " + number.scale();
        } else if (value instanceof Double number) {
            return number + " bits " + Long.toHexString(Double.doubleToRawLongBits(number));
        } else if (value instanceof Float number) {
            return number + " bits " + Integer.toHexString(Float.floatToRawIntBits(number));
        } else if (value instanceof Locale locale) {
            return locale + " tag " + locale.toLanguageTag();
        }
        return value.toString();
    }

    /** The name of a lambda has an address, and raftify may rename its own containers. */
    private static String nameOf(Class<?> type) {
        if (type.isHidden()) {
            return "lambda";
        }
        String name = type.getName();
        boolean container = Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type);
        if (container && name.startsWith("io.raftify.")) {
            return "container of raftify";
        }
        return name.substring(name.lastIndexOf('.') + 1);
    }
}
