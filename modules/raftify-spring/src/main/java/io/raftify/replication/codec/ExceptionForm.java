package io.raftify.replication.codec;

import io.raftify.internal.FormatFeature;
import io.raftify.node.RaftException;
import io.raftify.replication.bytecode.Subclasses;
import io.raftify.replication.encoding.exact.ConvertedValues;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.kotlin.KotlinTypes;
import io.raftify.replication.types.ClassModel;
import io.raftify.replication.types.SealedTypes;
import io.raftify.replication.types.TypeFold;
import io.raftify.replication.types.ValueType;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;

/**
 * How an outcome stores the fields that a class of exceptions adds to {@link Throwable}. All members must store the same outcome, so these
 * rules are part of the log format. Thread-safe.
 *
 * @param slots by their stored names; empty if any field is unfit
 * @param formatLevel the first level that stores them
 * @param unfit the fields that cannot be stored
 * @since 0.1.0
 */
@NullMarked
public record ExceptionForm(Map<String, Slot> slots, int formatLevel, List<Field> unfit) {

    /** Writes and reads the values. */
    public static final CborFormat FORMAT = new CborFormat();

    private static final CborFormat WITHOUT_FINAL_FIELDS = FORMAT.withoutFinalFields();

    /** Begins the stored name of a field that a subclass hides. */
    private static final String HIDDEN = "super.";

    private static final TypeFold<Boolean> HAS_OPEN_TYPE = TypeFold.any(
            type -> SealedTypes.hasOpenLevel(type.raw()) ? List.of() : type.treeTypes(),
            type -> SealedTypes.hasOpenLevel(type.raw()) || type.hasUnnamedArguments());

    /** Asking what can be written costs more than writing it. */
    private static final ClassValue<ExceptionForm> OF = new ClassValue<>() {
        @Override
        protected ExceptionForm computeValue(Class<?> type) {
            return find(type);
        }
    };

    /** A serializable form of a library's type. {@code write} throws for a value that it cannot represent. */
    record StandIn<T, S>(Class<T> type, Class<S> written, Function<T, S> write, Function<S, T> read) {

        Object replace(Object value) {
            return write.apply(type.cast(value));
        }

        Object restore(Object value) {
            return read.apply(written.cast(value));
        }
    }

    /** One field, and the form in which it is written. */
    public static final class Slot {

        private final Field field;
        private final @Nullable StandIn<?, ?> standIn;
        private final boolean isCause;

        private Slot(Field field, @Nullable StandIn<?, ?> standIn, boolean isCause) {
            this.field = field;
            this.standIn = standIn;
            this.isCause = isCause;
        }

        public Field field() {
            return field;
        }

        /** Whether the value is written as the type that the field declares. */
        public boolean isAsDeclared() {
            return standIn == null && !isCause;
        }

        public ResolvableType writtenType() {
            // The outcome has the cause already, so a field that repeats it stores only whether it is set.
            if (isCause) {
                return ResolvableType.forClass(Boolean.class);
            }
            return standIn == null ? ResolvableType.forField(field) : ResolvableType.forClass(standIn.written());
        }

        /** The value to write. Throws a {@link RuntimeException} if the form cannot represent it. */
        @SuppressWarnings("ReferenceEquality")
        public @Nullable Object get(Throwable thrown, @Nullable Throwable cause) throws IllegalAccessException {
            Object held = field.get(thrown);
            if (held == null || !isCause) {
                return standIn == null || held == null ? held : standIn.replace(held);
            }
            if (held != cause) {
                throw new IllegalArgumentException("The field does not hold the cause");
            }
            return true;
        }

        /** Sets the field from the value that was read. */
        public void set(Throwable into, @Nullable Object read, @Nullable Throwable cause)
                throws IllegalAccessException {
            if (read != null && isCause) {
                field.set(into, cause);
            } else {
                field.set(into, standIn == null || read == null ? read : standIn.restore(read));
            }
        }
    }

    public static ExceptionForm of(Class<?> type) {
        return OF.get(type);
    }

    /** Whether two of the fields have the same name. */
    public boolean hidesAField() {
        return slots.keySet().stream().anyMatch(name -> name.startsWith(HIDDEN));
    }

    /** For each field that keeps an exception of this class from being rebuilt at any format level, the cause and the remedy. */
    public static Map<Field, String> problemsOf(Class<?> type) {
        Map<Field, String> problems = new LinkedHashMap<>();
        // Neither is rebuilt from its fields, and callers get the same for it on every member.
        if (!KotlinTypes.isObject(type) && !RaftException.class.isAssignableFrom(type)) {
            of(type).unfit.forEach(field -> problems.put(field, remedy(type, field)));
        }
        return problems;
    }

    private static String remedy(Class<?> type, Field field) {
        Class<?> owner = field.getDeclaringClass();
        if (field.isSynthetic()) {
            return owner.isMemberClass()
                    ? "Make " + owner.getSimpleName() + " a static class, so that it holds no enclosing object."
                    : "Replace the local or anonymous class by a static one, so that it holds no values of its surroundings.";
        }
        if (owner != type && !Subclasses.isOfApplication(owner)) {
            return "Let " + type.getSimpleName() + " extend RuntimeException or Exception instead of "
                    + owner.getSimpleName() + ", and keep its data in fields of its own.";
        }
        String cause = FORMAT.problemsWith(ResolvableType.forField(field), type).stream()
                .findFirst()
                .orElse("it is not accessible; open its package");
        return "Change " + owner.getSimpleName() + "." + field.getName() + ": " + cause
                + ". If neither callers nor getMessage() need that field, make it transient.";
    }

    private static ExceptionForm find(Class<?> type) {
        Map<String, Slot> slots = new LinkedHashMap<>();
        List<Field> unfit = new ArrayList<>();
        int formatLevel = 1;
        for (Class<?> level = type; level != null && level != Throwable.class; level = level.getSuperclass()) {
            for (Field field : level.getDeclaredFields()) {
                if (Modifier.isStatic(field.getModifiers()) || Modifier.isTransient(field.getModifiers())) {
                    continue;
                }
                Slot slot = field.isSynthetic() || !field.trySetAccessible() ? null : slotOf(field);
                if (slot == null) {
                    unfit.add(field);
                    continue;
                }
                String name = field.getName();
                while (slots.putIfAbsent(name, slot) != null) {
                    name = HIDDEN + name;
                }
                formatLevel = Math.max(
                        formatLevel,
                        name.startsWith(HIDDEN) ? FormatFeature.ABSTRACT_EXCEPTION_FIELDS.level() : levelOf(slot));
            }
        }
        return new ExceptionForm(unfit.isEmpty() ? slots : Map.of(), formatLevel, List.copyOf(unfit));
    }

    /** Null if the field cannot be stored. */
    private static @Nullable Slot slotOf(Field field) {
        StandIn<?, ?> ofSpring = isOfSpring(field) ? HttpFields.standIn(field.getType()) : null;
        if (ofSpring != null || FORMAT.supports(ValueType.of(ResolvableType.forField(field)))) {
            return new Slot(field, ofSpring, false);
        }
        // As Kotlin's "override val cause" declares it.
        if (field.getName().equals("cause") && Throwable.class.isAssignableFrom(field.getType())) {
            return new Slot(field, null, true);
        }
        StandIn<?, ?> standIn = field.getType().getName().startsWith("org.springframework.http.")
                ? HttpFields.standIn(field.getType())
                : null;
        return standIn == null ? null : new Slot(field, standIn, false);
    }

    private static boolean isOfSpring(Field field) {
        return field.getDeclaringClass().getName().equals("org.springframework.web.ErrorResponseException");
    }

    /** The first format level at which every release stores the field. */
    private static int levelOf(Slot slot) {
        ResolvableType type = slot.writtenType();
        if ((!slot.isAsDeclared() && !isOfSpring(slot.field)) || HAS_OPEN_TYPE.apply(ValueType.of(type))) {
            return FormatFeature.ABSTRACT_EXCEPTION_FIELDS.level();
        }
        boolean newer = !slot.isAsDeclared()
                || isNewer(type, new HashSet<>())
                || WITHOUT_FINAL_FIELDS.problemWith(type).isPresent();
        return newer ? FormatFeature.NEWER_EXCEPTION_FIELDS.level() : 1;
    }

    /** Whether the type holds one that preview 3 does not serialize, such as a sealed one. */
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
}
