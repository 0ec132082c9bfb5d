package io.raftify.replication.outcome;

import com.google.protobuf.ByteString;
import io.raftify.internal.FormatFeature;
import io.raftify.replication.codec.ExceptionForm;
import io.raftify.replication.codec.ExceptionForm.Slot;
import io.raftify.replication.encoding.change.Conversions;
import io.raftify.replication.encoding.change.TypeChanges;
import io.raftify.replication.encoding.exact.InexactValues;
import io.raftify.replication.encoding.exact.ValueChecks;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.kotlin.KotlinTypes;
import io.raftify.replication.types.ValueType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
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

    private static final CborFormat FORMAT = ExceptionForm.FORMAT;
    private static final Conversions CONVERSIONS = new Conversions(FORMAT);

    /** Stands for the message while one finds out what a class adds to it. */
    private static final String PROBE = "\0";

    private ExceptionFields() {}

    /** Empty also if they cannot be written, would come back changed, or are too large. */
    public static Map<String, ByteString> write(Throwable thrown, int formatLevel) {
        ExceptionForm form = ExceptionForm.of(thrown.getClass());
        if (formatLevel < form.formatLevel()) {
            return Map.of();
        }
        boolean exact = FormatFeature.EXACT_OBJECTS.isOn(formatLevel);
        Map<String, ByteString> written = new LinkedHashMap<>();
        int size = 0;
        for (Map.Entry<String, Slot> slot : form.slots().entrySet()) {
            try {
                ResolvableType type = slot.getValue().writtenType();
                Object given = slot.getValue().get(thrown, Breakdown.cause(thrown));
                byte[] value = (exact ? CborFormat.taggingConstants(FORMAT.writer(type)) : FORMAT.writer(type))
                        .writeValueAsBytes(given);
                ValueChecks.requireRoundTrip(given, FORMAT.reader(type), value, exact);
                if (CborFormat.mayHoldSets(ValueType.of(type))) {
                    value = FORMAT.stableWriter(type, exact).apply(given);
                }
                size += value.length;
                written.put(slot.getKey(), ByteString.copyFrom(value));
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
            Slot slot = Objects.requireNonNull(
                    ExceptionForm.of(thrown.getClass()).slots().get(name));
            Field field = slot.field();
            if (!slot.isAsDeclared() || ValueType.isScalar(field.getType())) {
                return;
            }
            String lost;
            try {
                lost = ValueChecks.lossesOf(
                                field.get(thrown),
                                FORMAT.reader(slot.writtenType()).readValue(value.toByteArray()))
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
        Exception created = instantiate(type, message, cause, written);
        if (created != null && message != null && !message.equals(Breakdown.message(created))) {
            created = instantiate(type, undecorated(message, instantiate(type, PROBE, cause, written)), cause, written);
        }
        boolean equal = created != null
                && Objects.equals(Breakdown.message(created), message)
                && Breakdown.cause(created) == cause;
        return equal ? created : null;
    }

    /** The message without the text that the class's own {@code getMessage()} puts around it. */
    private static String undecorated(String message, @Nullable Exception probe) {
        String shown = probe == null ? null : Breakdown.message(probe);
        int start = shown == null ? -1 : shown.indexOf(PROBE);
        if (shown == null || start < 0) {
            return message;
        }
        int end = message.length() - (shown.length() - start - PROBE.length());
        return start <= end ? message.substring(start, end) : message;
    }

    private static @Nullable Exception instantiate(
            Class<? extends Exception> type,
            @Nullable String message,
            @Nullable Throwable cause,
            Map<String, ByteString> written) {
        ExceptionForm form = ExceptionForm.of(type);
        if (!form.unfit().isEmpty()) {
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
        for (Map.Entry<String, Slot> slot : form.slots().entrySet()) {
            ByteString value = written.get(slot.getKey());
            if (value != null && !put(created, slot.getValue(), value, cause)) {
                return null;
            }
        }
        boolean whole =
                written.keySet().containsAll(form.slots().keySet()) || putDefaults(created, form, written.keySet());
        return whole ? created : null;
    }

    /** Sets the Kotlin properties that were added since the exception was written; false if that would be a guess. */
    private static boolean putDefaults(Exception into, ExceptionForm form, Set<String> written) {
        // Without any field, they may have been unwritable; an unknown one may have been renamed.
        if (written.isEmpty() || !form.slots().keySet().containsAll(written) || form.hidesAField()) {
            return false;
        }
        return TypeChanges.setKotlinDefaults(
                into, form.slots().values().stream().map(Slot::field).toList(), written);
    }

    private static @Nullable Exception singleton(Class<? extends Exception> type) {
        try {
            return type.cast(KotlinTypes.instanceOf(type));
        } catch (LinkageError notUsableHere) {
            return null;
        }
    }

    private static boolean put(Exception into, Slot slot, ByteString written, @Nullable Throwable cause) {
        byte[] value = written.toByteArray();
        try {
            CborFormat.check(value);
            slot.set(into, CONVERSIONS.to(slot.writtenType()).read(value), cause);
            return true;
        } catch (IllegalAccessException | RuntimeException ofAnotherBuild) {
            return false;
        }
    }
}
