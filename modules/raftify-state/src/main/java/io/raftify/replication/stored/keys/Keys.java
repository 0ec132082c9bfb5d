package io.raftify.replication.stored.keys;

import io.raftify.node.StateTable;
import io.raftify.replication.encoding.exact.ConvertedValues;
import io.raftify.replication.types.ClassModel;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/**
 * Encodes keys so that their bytes sort as they do.
 *
 * <pre>
 * key = 0                 a null component
 *     | 1 ordinal name    an enum constant
 *     | 2 key*            the components of a record or {@linkplain ValueClasses class}, or the stored form of a converted value
 *     | tag value         a {@link ScalarKey}
 * </pre>
 */
public final class Keys {

    public static final int NULL = 0;
    public static final int ENUM = 1;
    public static final int RECORD = 2;
    public static final int ORDINAL_BYTES = 2;
    public static final String SUPPORTED =
            "Use a string, number, UUID, date, time, Duration, enum, or a record or immutable class of these. A ValueConverter can store a library's type as one.";
    public static final Comparator<Object> ORDER = Comparator.comparing(Keys::encode, Arrays::compareUnsigned);

    private static final ClassValue<List<String>> CONSTANT_NAMES = new ClassValue<>() {
        @Override
        protected List<String> computeValue(Class<?> type) {
            return Stream.of(type.getEnumConstants())
                    .map(constant -> ClassModel.storedName((Enum<?>) constant))
                    .toList();
        }
    };

    private Keys() {}

    /** The fields of a record or class, in the order of its constructor's parameters. */
    public static List<Field> components(Class<?> type) {
        return ValueClasses.fields(type);
    }

    /** The constructor that takes the {@link #components}. */
    public static Constructor<?> constructor(Class<?> type) {
        try {
            return ReflectionUtils.accessibleConstructor(
                    type, components(type).stream().map(Field::getType).toArray(Class<?>[]::new));
        } catch (NoSuchMethodException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    public static Object create(Constructor<?> constructor, List<@Nullable Object> components) {
        try {
            return constructor.newInstance(components.toArray());
        } catch (ReflectiveOperationException rejected) {
            throw new IllegalStateException(
                    "The constructor of " + constructor.getDeclaringClass().getName()
                            + " rejects a stored key. It must accept its own output.",
                    rejected);
        }
    }

    /** The key as a table would return it, where a {@code BigDecimal} has lost its scale. */
    public static Object asDecoded(Object key) {
        if (key instanceof BigDecimal) {
            KeyInput in = new KeyInput(encode(key));
            return ScalarKey.read(in.read(), in);
        }
        Class<?> converted = ConvertedValues.convertedClassOf(key);
        if (converted != null) {
            return ConvertedValues.fromStored(converted, asDecoded(ConvertedValues.toStored(converted, key)));
        }
        if (!ValueClasses.isOrdered(key.getClass())) {
            return key;
        }
        List<@Nullable Object> values = valuesOf(key);
        values.replaceAll(value -> value == null ? null : asDecoded(value));
        return values.equals(valuesOf(key)) ? key : create(constructor(key.getClass()), values);
    }

    /** The components of a record, in a new list. */
    public static List<@Nullable Object> valuesOf(Object record) {
        List<@Nullable Object> values = new ArrayList<>();
        for (Field component : components(record.getClass())) {
            values.add(ReflectionUtils.getField(component, record));
        }
        return values;
    }

    /** Encodes a key that is looked up or bounds a range, and so may have any length. */
    public static byte[] encode(Object key) {
        return encodeComponent(Objects.requireNonNull(key, "A StoredMap has no null key."));
    }

    /** Encodes one component of a record. */
    public static byte[] encodeComponent(@Nullable Object component) {
        KeyOutput out = new KeyOutput();
        write(component, out);
        return out.toByteArray();
    }

    /** Encodes a key that is to be stored. */
    public static byte[] encodeBounded(Object key) {
        byte[] encoded = encode(key);
        if (encoded.length > StateTable.MAX_KEY_BYTES) {
            throw new IllegalArgumentException(
                    "The key was not stored: it has " + encoded.length + " bytes, and a StoredMap allows "
                            + StateTable.MAX_KEY_BYTES + ". Use a shorter key, such as a hash.");
        }
        return encoded;
    }

    private static void write(@Nullable Object key, KeyOutput out) {
        if (key == null) {
            out.write(NULL);
        } else if (key instanceof Enum<?> constant) {
            writeEnum(constant, out);
        } else if (ValueClasses.isOrdered(key.getClass())) {
            out.write(RECORD);
            for (Field component : components(key.getClass())) {
                write(ReflectionUtils.getField(component, key), out);
            }
        } else if (ConvertedValues.isConverted(key)) {
            out.write(RECORD);
            write(ConvertedValues.toStored(key.getClass(), key), out);
        } else {
            ScalarKey<?> scalar = ScalarKey.of(key.getClass());
            if (scalar == null) {
                throw new ClassCastException(
                        key.getClass().getName() + " cannot be in the key of a StoredMap. " + SUPPORTED);
            }
            scalar.write(key, out);
        }
    }

    public static byte[] join(byte[] first, byte[] second) {
        byte[] both = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, both, first.length, second.length);
        return both;
    }

    @SuppressWarnings("EnumOrdinal") // It only sorts. When the enum changes, keys are converted by name.
    private static void writeEnum(Enum<?> constant, KeyOutput out) {
        out.write(ENUM);
        out.signed(constant.ordinal(), ORDINAL_BYTES)
                .text(CONSTANT_NAMES.get(constant.getDeclaringClass()).get(constant.ordinal()));
    }
}
