package io.raftify.replication.outcome;

import com.google.protobuf.ByteString;
import io.raftify.internal.FormatFeature;
import io.raftify.replication.encoding.change.Conversions;
import io.raftify.replication.encoding.change.TypeChanges;
import io.raftify.replication.encoding.exact.ConvertedValues;
import io.raftify.replication.encoding.exact.InexactValues;
import io.raftify.replication.encoding.exact.ValueChecks;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.kotlin.KotlinTypes;
import io.raftify.replication.types.ClassModel;
import io.raftify.replication.types.SealedTypes;
import io.raftify.replication.types.TypeFold;
import io.raftify.replication.types.ValueType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.WildcardType;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import sun.reflect.ReflectionFactory;

/**
 * What exceptions have of their own, beside what every {@link Throwable} has: the fields of their classes. They are written when
 * a command throws, so that an exception that is told again later is equal to the first.
 */
public final class ExceptionFields {

    /** In bytes; it is kept with the outcome, as a message is. */
    private static final int LARGEST = 64 << 10;

    private static final CborFormat FORMAT = new CborFormat();
    private static final CborFormat WITHOUT_FINAL_FIELDS = FORMAT.withoutFinalFields();
    private static final Conversions CONVERSIONS = new Conversions(FORMAT);

    /** All members must keep the same outcome, and no format level tells whether each of them serializes these types. */
    private static final TypeFold<Boolean> UNKNOWN_TO_PREVIEW_5 = TypeFold.any(
            type -> SealedTypes.hasOpenLevel(type.raw()) ? List.of() : type.treeTypes(),
            type -> SealedTypes.hasOpenLevel(type.raw()) || type.hasUnnamedArguments());

    /** Asking what can be written costs more than writing it. */
    private static final ClassValue<Own> OF = new ClassValue<>() {
        @Override
        protected Own computeValue(Class<?> type) {
            return find(type);
        }
    };

    private ExceptionFields() {}

    /**
     * The fields of a class by name.
     *
     * @param complete whether all of them can be written; if not, none is
     * @param newer whether one of them holds a type that preview 3 does not serialize
     */
    private record Own(Map<String, Field> fields, boolean complete, boolean newer) {}

    /** A serializable form of a library's type. {@code write} throws for a value that it cannot represent. */
    record StandIn<T, S>(Class<T> type, Class<S> written, Function<T, S> write, Function<S, T> read) {

        Object replace(Object value) {
            return write.apply(type.cast(value));
        }

        Object restore(Object value) {
            return read.apply(written.cast(value));
        }
    }

    private static @Nullable StandIn<?, ?> standIn(Field field) {
        return field.getDeclaringClass().getName().equals("org.springframework.web.ErrorResponseException")
                ? HttpFields.standIn(field.getType())
                : null;
    }

    private static ResolvableType writtenType(Field field) {
        StandIn<?, ?> standIn = standIn(field);
        return standIn == null ? ResolvableType.forField(field) : ResolvableType.forClass(standIn.written());
    }

    private static Own find(Class<?> type) {
        Map<String, Field> fields = new LinkedHashMap<>();
        boolean complete = true;
        for (Class<?> level = type; level != null && level != Throwable.class; level = level.getSuperclass()) {
            for (Field field : level.getDeclaredFields()) {
                if (Modifier.isStatic(field.getModifiers())) {
                    continue;
                }
                ResolvableType declared = writtenType(field);
                boolean usable = !field.isSynthetic() && field.trySetAccessible();
                if (!Modifier.isTransient(field.getModifiers())) {
                    complete &= usable
                            && !UNKNOWN_TO_PREVIEW_5.apply(ValueType.of(declared))
                            && FORMAT.supports(ValueType.of(declared))
                            && fields.put(field.getName(), field) == null;
                }
            }
        }
        boolean newer = complete
                && (fields.values().stream().anyMatch(field -> standIn(field) != null)
                        || fields.values().stream()
                                .map(ResolvableType::forField)
                                .anyMatch(each -> isNewer(each, new HashSet<>())
                                        || WITHOUT_FINAL_FIELDS
                                                .problemWith(each)
                                                .isPresent()));
        return new Own(complete ? fields : Map.of(), complete, newer);
    }

    private static boolean isNewer(ResolvableType type, Set<String> seen) {
        Class<?> raw = type.toClass();
        if (type.getType() instanceof WildcardType
                || ConvertedValues.hasConverter(raw)
                || ValueType.of(type).isLarge()
                || SealedTypes.isSealed(raw)
                || KotlinTypes.isPlainData(raw)) {
            return true;
        }
        if (raw.isArray()) {
            return isNewer(type.getComponentType(), seen);
        }
        // The type argument of any other class matters only if a field has it.
        boolean ofJdk = raw.getName().startsWith("java.");
        return Stream.of(type.getGenerics())
                        .anyMatch(each -> ofJdk ? isNewer(each, seen) : each.getType() instanceof WildcardType)
                || (!ofJdk
                        && !raw.isEnum()
                        && seen.add(type.toString())
                        && ClassModel.of(raw).treeFields().stream()
                                .anyMatch(each -> isNewer(
                                        ResolvableType.forField(each, type.as(each.getDeclaringClass())), seen)));
    }

    /** Preview 3 writes no fields of an exception that holds a type it cannot serialize, such as a sealed one, and all members must keep the same outcome. */
    static boolean areWrittenAt(Class<?> type, int formatLevel) {
        return FormatFeature.NEWER_EXCEPTION_FIELDS.isOn(formatLevel)
                || !OF.get(type).newer();
    }

    /** Empty also if they cannot be written, would come back changed, or are too large. */
    public static Map<String, ByteString> write(Throwable thrown, int formatLevel) {
        boolean exact = FormatFeature.EXACT_OBJECTS.isOn(formatLevel);
        Map<String, ByteString> written = new LinkedHashMap<>();
        int size = 0;
        for (Field field : OF.get(thrown.getClass()).fields().values()) {
            try {
                ResolvableType type = writtenType(field);
                StandIn<?, ?> standIn = standIn(field);
                Object held = field.get(thrown);
                Object given = standIn == null || held == null ? held : standIn.replace(held);
                byte[] value = (exact ? CborFormat.taggingConstants(FORMAT.writer(type)) : FORMAT.writer(type))
                        .writeValueAsBytes(given);
                ValueChecks.requireRoundTrip(given, FORMAT.reader(type), value, exact);
                if (CborFormat.mayHoldSets(ValueType.of(type))) {
                    value = FORMAT.stableWriter(type, exact).apply(given);
                }
                size += value.length;
                written.put(field.getName(), ByteString.copyFrom(value));
            } catch (IllegalAccessException | RuntimeException | StackOverflowError unwritable) {
                // The value alone decides that, so it is so on every member.
                return Map.of();
            }
            if (size > LARGEST) {
                return Map.of();
            }
        }
        return written;
    }

    /** Names what the written fields lose. It never fails, because it must not change an outcome. */
    static void reportLosses(Throwable thrown, Map<String, ByteString> written, InexactValues inexact) {
        written.forEach((name, value) -> {
            Field field =
                    Objects.requireNonNull(OF.get(thrown.getClass()).fields().get(name));
            if (standIn(field) != null || ValueType.isScalar(field.getType())) {
                return;
            }
            String lost;
            try {
                lost = ValueChecks.lossesOf(
                                field.get(thrown),
                                FORMAT.reader(writtenType(field)).readValue(value.toByteArray()))
                        .forAnyReceiver();
            } catch (IllegalAccessException | RuntimeException | StackOverflowError failure) {
                lost = "its comparison failed with " + failure.getClass().getName() + "; use a simpler type";
            }
            if (lost != null) {
                inexact.add("The field " + thrown.getClass().getName() + "." + name
                        + " was serialized for retries and clients, although " + lost + ".");
            }
        });
    }

    /** Makes one without its own constructor, which would make another message of the message; null if it would not be equal. */
    public static @Nullable Exception create(
            Class<? extends Exception> type,
            @Nullable String message,
            @Nullable Throwable cause,
            Map<String, ByteString> written) {
        if (KotlinTypes.isObject(type)) {
            return singleton(type);
        }
        Own own = OF.get(type);
        if (!own.complete()) {
            return null;
        }
        Exception created;
        try {
            Constructor<?> constructor = ReflectionFactory.getReflectionFactory()
                    .newConstructorForSerialization(
                            type, Throwable.class.getConstructor(String.class, Throwable.class));
            created = type.cast(constructor.newInstance(message, cause));
        } catch (ReflectiveOperationException | LinkageError notUsableHere) {
            // It, or a class that it names, is missing here or could not be initialised.
            return null;
        }
        for (Field field : own.fields().values()) {
            ByteString value = written.get(field.getName());
            if (value != null && !put(created, field, value)) {
                return null;
            }
        }
        if (!written.keySet().containsAll(own.fields().keySet()) && !putDefaults(created, own, written.keySet())) {
            return null;
        }
        boolean equal = Objects.equals(Breakdown.message(created), message) && Breakdown.cause(created) == cause;
        return equal ? created : null;
    }

    /** Sets the Kotlin properties that were added since the exception was written; false if that would be a guess. */
    private static boolean putDefaults(Exception into, Own own, Set<String> written) {
        // Without any field, they may have been unwritable; an unknown one may have been renamed.
        if (written.isEmpty() || !own.fields().keySet().containsAll(written)) {
            return false;
        }
        return TypeChanges.setKotlinDefaults(into, List.copyOf(own.fields().values()), written);
    }

    private static @Nullable Exception singleton(Class<? extends Exception> type) {
        try {
            return type.cast(KotlinTypes.instanceOf(type));
        } catch (LinkageError notUsableHere) {
            return null;
        }
    }

    private static boolean put(Exception into, Field field, ByteString written) {
        byte[] value = written.toByteArray();
        try {
            CborFormat.check(value);
            StandIn<?, ?> standIn = standIn(field);
            Object read = CONVERSIONS.to(writtenType(field)).read(value);
            field.set(into, standIn == null || read == null ? read : standIn.restore(read));
            return true;
        } catch (IllegalAccessException | RuntimeException ofAnotherBuild) {
            return false;
        }
    }
}
