package io.raftify.replication.encoding;

import io.raftify.replication.types.ClassModel;
import io.raftify.replication.types.Converter;
import io.raftify.replication.types.ValueType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.type.TypeFactory;

/**
 * Runs {@link Converter}s. A converted value is serialized as an object whose one property has the converter's stored name, and as the
 * key of a map by that name and its text. Every method throws {@link UnfitValueException} for a value that does not convert exactly.
 *
 * @since 0.1.0
 */
public final class ConvertedValues {

    private ConvertedValues() {}

    public static boolean isConverted(Object value) {
        return Converter.of(value.getClass()) != null;
    }

    /** The stored form of a value of the declared class, without a round trip. */
    public static Object toStored(Class<?> declared, Object value) {
        Converter converter = converterOf(declared);
        Object stored = run(converter, () -> converter.code().toStored(value));
        // A library's collection may be the value itself, or a view that refers to it.
        boolean copied = !ClassModel.isJdk(stored.getClass())
                && !(stored instanceof Queue<?>)
                && (isConverted(stored) || !Comparators.isSorted(stored));
        if (stored instanceof Collection<?> elements && copied) {
            return stored instanceof Set<?> ? new LinkedHashSet<>(elements) : new ArrayList<>(elements);
        }
        return stored instanceof Map<?, ?> map && copied ? new LinkedHashMap<>(map) : stored;
    }

    /** The stored form, if it restores an equal value. */
    public static Object toStoredExactly(Class<?> declared, Object value) {
        Object stored = toStored(declared, value);
        if (!areSame(value, fromStored(declared, stored))) {
            throw new UnfitValueException("the converter " + converterOf(declared) + " would restore another "
                    + declared.getSimpleName() + " than it was given; let its stored form hold all of the value");
        }
        return stored;
    }

    public static Object fromStored(Class<?> declared, @Nullable Object stored) {
        Converter converter = converterOf(declared);
        Object value = run(converter, () -> converter.code().fromStored(Objects.requireNonNull(stored)));
        if (!declared.isInstance(value)) {
            throw new UnfitValueException("the converter " + converter + " restores a "
                    + value.getClass().getName() + " where a " + declared.getName()
                    + " is declared; declare the converter's own type");
        }
        return value;
    }

    /** Without {@code equals}, the fields decide, or the text if they are inaccessible. */
    private static boolean areSame(Object value, Object copy) {
        Class<?> type = value.getClass();
        if (ClassModel.of(type).hasEquals()) {
            return value.equals(copy);
        }
        if (type != copy.getClass()) {
            return false;
        }
        return ClassModel.isJdk(type)
                ? ClassUtils.getMethod(type, "toString").getDeclaringClass() == Object.class
                        || value.toString().equals(copy.toString())
                : Differences.haveSameFields(value, copy);
    }

    /** Rejects an object that was not stored by the converter that the class has now, given the name of its first part. */
    public static void requireSameConverter(Class<?> declared, String storedName) {
        Converter converter = Converter.of(declared);
        if (converter == null
                ? !Converter.isStoredName(storedName)
                : converter.storedName().equals(storedName)) {
            return;
        }
        String stored = "a " + declared.getName() + " was stored ";
        if (converter == null) {
            throw new UnfitValueException(
                    stored + "by a converter, and now has none; list the converter again " + Converter.REGISTRATION);
        }
        throw new UnfitValueException(
                Converter.isStoredName(storedName)
                        ? stored + "by another version of the converter " + converter + "; "
                                + converter.adviceAfterEdit(storedName)
                        : stored + "without the converter " + converter
                                + "; remove the converter until a command has moved the values to another type");
    }

    private static Converter converterOf(Class<?> type) {
        return Objects.requireNonNull(Converter.of(type));
    }

    /** Omits the message of a converter's exception, which may quote the value. */
    private static Object run(Converter converter, Callable<@Nullable Object> step) {
        Object result;
        try {
            result = step.call();
        } catch (Exception rejected) {
            throw new UnfitValueException("the converter " + converter + " failed with "
                    + rejected.getClass().getName() + "; let it accept every value");
        }
        if (result == null) {
            throw new UnfitValueException("the converter " + converter + " returned null; let it return a value");
        }
        return result;
    }

    /** The stored form of a converted type. */
    public static JavaType storedType(JavaType type, TypeFactory factory) {
        return JacksonTypes.of(
                ValueType.of(JacksonTypes.resolvable(type)).content().resolvable(), factory);
    }

    /** Reports a rejection as Jackson's own exceptions are, also for a value that is in no other. */
    public static <T> T inJackson(Supplier<T> step) {
        try {
            return step.get();
        } catch (UnfitValueException unfit) {
            throw DatabindException.from((JsonParser) null, unfit.getMessage(), unfit);
        }
    }

    static JacksonModule module() {
        return new ConverterModule(true, (type, writing) -> true);
    }
}
