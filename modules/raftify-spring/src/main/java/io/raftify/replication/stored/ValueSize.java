package io.raftify.replication.stored;

import io.raftify.replication.encoding.SealedTypes;
import io.raftify.replication.encoding.WrittenField;
import io.raftify.replication.stored.keys.ValueClasses;
import io.raftify.replication.types.ClassModel;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Estimates the serialized size of a value so that versions with different value types agree. Only long texts and the lengths of
 * collections are taken from the value. Names, numbers and short texts are covered by two widths, which the proposer of a command
 * derives from its own types. Outcomes depend on {@link #of}, so it is part of the log format. An {@linkplain ValueClasses immutable
 * class} counts as the record with the same fields.
 *
 * @param valueWidth counted for a value that is a record, including the records in its components
 * @param elementWidth counted for each record in a collection
 */
public record ValueSize(int valueWidth, int elementWidth) {

    public static final ValueSize NARROW = new ValueSize(0, 0);

    /** Longer than the text of any number, time or UUID, so converting one to a string does not change the size. */
    private static final int SHORT_TEXT = 72;

    private static final int NUMBER_WIDTH = 9;

    private static final ClassValue<List<Field>> COMPONENTS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            return ClassModel.of(type).stateFields().stream()
                    .filter(field -> !field.getType().isPrimitive() && field.trySetAccessible())
                    .toList();
        }
    };

    /** Widens this estimate to cover values of the type. */
    public ValueSize covering(ResolvableType value) {
        return new ValueSize(Math.max(valueWidth, recordWidth(value)), Math.max(elementWidth, widestElement(value)));
    }

    private static int recordWidth(ResolvableType type) {
        if (type.toClass() == Optional.class) {
            return recordWidth(type.getGeneric(0));
        }
        if (SealedTypes.isSealed(type.toClass())) {
            return SealedTypes.subtypesOf(type).stream()
                    .mapToInt(subtype -> subtype.tag().length() + recordWidth(subtype.type()))
                    .max()
                    .orElse(0);
        }
        return ValueClasses.isComposite(type.toClass())
                ? WrittenField.all(type).stream()
                        .mapToInt(component -> component.name().length() + 1 + width(component.type()))
                        .sum()
                : 0;
    }

    private static int width(ResolvableType type) {
        return ClassUtils.isPrimitiveOrWrapper(type.toClass()) ? NUMBER_WIDTH : Math.max(SHORT_TEXT, recordWidth(type));
    }

    private static int widestElement(ResolvableType type) {
        if (SealedTypes.isSealed(type.toClass())) {
            return SealedTypes.typesOf(type)
                    .mapToInt(ValueSize::widestElement)
                    .max()
                    .orElse(0);
        }
        Stream<Integer> widths = ValueClasses.isComposite(type.toClass())
                ? WrittenField.all(type).stream().map(component -> widestElement(component.type()))
                : Stream.of(type.getGenerics())
                        .map(part -> Math.max(
                                type.toClass() == Optional.class ? 0 : recordWidth(part), widestElement(part)));
        return widths.reduce(0, Math::max);
    }

    /** The estimate in bytes. */
    public long of(@Nullable Object value) {
        return (isRecord(value) ? valueWidth : 0) + content(value);
    }

    private static boolean isRecord(@Nullable Object value) {
        return value instanceof Optional<?> optional
                ? isRecord(optional.orElse(null))
                : value != null && ValueClasses.isComposite(value.getClass());
    }

    private long element(@Nullable Object element) {
        return Math.max(SHORT_TEXT, isRecord(element) ? elementWidth : 0) + content(element);
    }

    private long content(@Nullable Object value) {
        long bytes = 0;
        if (value instanceof String || value instanceof URI || value instanceof BigInteger) {
            bytes = longText(value.toString());
        } else if (value instanceof BigDecimal number) {
            bytes = Math.max(0, number.precision() - SHORT_TEXT);
        } else if (value instanceof byte[] raw) {
            bytes = raw.length;
        } else if (value != null && ValueClasses.isComposite(value.getClass())) {
            for (Field component : COMPONENTS.get(value.getClass())) {
                bytes += content(ReflectionUtils.getField(component, value));
            }
        } else if (value instanceof Optional<?> optional) {
            bytes = content(optional.orElse(null));
        } else if (value instanceof Collection<?> elements) {
            for (Object element : elements) {
                bytes += element(element);
            }
        } else if (value instanceof Map<?, ?> map) {
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                bytes += element(entry.getKey()) + element(entry.getValue());
            }
        }
        return bytes;
    }

    /** The bytes in UTF-8 beyond those of a short text. Each surrogate counts as three. */
    private static long longText(String text) {
        long bytes = text.length();
        for (int i = 0; i < text.length(); i++) {
            char unit = text.charAt(i);
            if (unit >= 0x80) {
                bytes += unit < 0x800 ? 1 : 2;
            }
        }
        return Math.max(0, bytes - SHORT_TEXT);
    }
}
