package io.raftify.replication.stored;

import io.raftify.replication.encoding.exact.ConvertedValues;
import io.raftify.replication.stored.keys.ValueClasses;
import io.raftify.replication.types.ClassModel;
import io.raftify.replication.types.TypeFold;
import io.raftify.replication.types.ValueType;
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

    private static final TypeFold<Integer> RECORD_WIDTH =
            TypeFold.of(ValueSize::partsOf, group -> group.isCycle() ? 0 : recordWidth(group.first()));
    private static final TypeFold<Integer> ELEMENT_WIDTH = TypeFold.of(ValueSize::partsOf, ValueSize::widestElement);

    /** Widens this estimate to cover values of the type. */
    public ValueSize covering(ResolvableType value) {
        return new ValueSize(
                Math.max(valueWidth, RECORD_WIDTH.apply(ValueType.of(value))),
                Math.max(elementWidth, ELEMENT_WIDTH.apply(ValueType.of(value))));
    }

    private static int recordWidth(ValueType type) {
        return switch (type.kind()) {
            case OPTIONAL -> RECORD_WIDTH.apply(type.content());
            case SEALED ->
                type.parts().stream()
                        .mapToInt(subtype -> subtype.name().length() + RECORD_WIDTH.apply(subtype.type()))
                        .max()
                        .orElse(0);
            default ->
                isComposite(type.raw())
                        ? (int) Math.min(
                                Integer.MAX_VALUE / 2,
                                type.parts().stream()
                                        .mapToLong(part -> part.name().length() + 1L + width(part.type()))
                                        .sum())
                        : 0;
        };
    }

    private static int width(ValueType type) {
        return ClassUtils.isPrimitiveOrWrapper(type.raw())
                ? NUMBER_WIDTH
                : Math.max(SHORT_TEXT, RECORD_WIDTH.apply(type));
    }

    private static int widestElement(TypeFold.Group<Integer> group) {
        ValueType type = group.first();
        Stream<Integer> own = type.isUnchanging() || isComposite(type.raw())
                ? Stream.empty()
                : partsOf(type).stream().map(RECORD_WIDTH::apply);
        return Stream.concat(own, group.beyond()).reduce(0, Math::max);
    }

    private static List<ValueType> partsOf(ValueType type) {
        if (type.kind() == ValueType.Kind.SEALED || isComposite(type.raw())) {
            return type.partTypes();
        }
        return type.kind() == ValueType.Kind.ARRAY ? List.of() : type.arguments();
    }

    private static boolean isComposite(Class<?> type) {
        return ValueClasses.isComposite(type) || ConvertedValues.hasConverter(type);
    }

    /** The estimate in bytes. */
    public long of(@Nullable Object value) {
        return (isRecord(value) ? valueWidth : 0) + content(value);
    }

    private static boolean isRecord(@Nullable Object value) {
        return value instanceof Optional<?> optional
                ? isRecord(optional.orElse(null))
                : value != null && isComposite(value.getClass());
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
        } else if (value != null
                && ConvertedValues.isConverted(value)
                && !(value instanceof Collection<?> || value instanceof Map<?, ?>)) {
            bytes = content(ConvertedValues.toStored(value.getClass(), value));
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
