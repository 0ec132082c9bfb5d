package io.raftify.replication.kotlin;

import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.core.KotlinDetector;
import org.springframework.util.ReflectionUtils;

/**
 * Answers questions about classes that Kotlin compiled. Safe to call without Kotlin on the class path.
 *
 * @since 0.1.0
 */
@NullMarked
public final class KotlinTypes {

    /** The action for a question that only kotlin-reflect can answer. */
    public static final String ADD_REFLECT = "add the dependency org.jetbrains.kotlin:kotlin-reflect";

    private static final Set<Class<?>> COLLECTIONS = Set.of(Collection.class, List.class, Set.class, Map.class);

    /** Their constructors have no parameter names, and their fields are all that they are. */
    private static final Set<String> PLAIN_DATA = Set.of(
            "kotlin.Pair",
            "kotlin.Triple",
            "kotlin.ranges.CharRange",
            "kotlin.ranges.IntRange",
            "kotlin.ranges.LongRange",
            "kotlin.time.Instant",
            "kotlin.uuid.Uuid");

    private static final Set<String> ENCODED_NUMBERS =
            Set.of("kotlin.UByte", "kotlin.UShort", "kotlin.UInt", "kotlin.ULong", "kotlin.time.Duration");

    private static final ClassValue<Optional<Field>> INSTANCES = new ClassValue<>() {
        @Override
        protected Optional<Field> computeValue(Class<?> type) {
            return findInstance(type);
        }
    };

    private static final ClassValue<Optional<Field>> CONTENTS = new ClassValue<>() {
        @Override
        protected Optional<Field> computeValue(Class<?> type) {
            boolean inline = Stream.of(type.getDeclaredAnnotations())
                    .map(Annotation::annotationType)
                    .anyMatch(annotation -> annotation.getName().equals("kotlin.jvm.JvmInline"));
            return (inline ? Stream.of(type.getDeclaredFields()) : Stream.<Field>empty())
                    .filter(field -> !Modifier.isStatic(field.getModifiers()) && field.trySetAccessible())
                    .findFirst();
        }
    };

    /**
     * A property with a backing field.
     *
     * @param valueClass the declared class if it is a value class, whose content the field may hold in its place
     * @param acceptsNull whether the field can hold null, as that of a nullable, generic or {@code lateinit} property can
     * @param nullability whether the type is nullable, by its path through keys ({@code k}) and elements ({@code e}); absent if unknown
     */
    public record Property(
            boolean nullable,
            boolean acceptsNull,
            boolean mutableCollection,
            @Nullable Class<?> valueClass,
            Map<String, Boolean> nullability) {}

    /** A parameter of a primary constructor. */
    public record Parameter(String name, Class<?> type, boolean hasDefault) {}

    private KotlinTypes() {}

    public static boolean isKotlin(Class<?> type) {
        return KotlinDetector.isKotlinType(type);
    }

    /** Whether the class is that of an {@code object} declaration. It is not initialized. */
    public static boolean isObject(Class<?> type) {
        return INSTANCES.get(type).isPresent();
    }

    /** The only instance of a class that {@link #isObject}. */
    public static Object instanceOf(Class<?> type) {
        return Objects.requireNonNull(
                ReflectionUtils.getField(INSTANCES.get(type).orElseThrow(), null));
    }

    private static Optional<Field> findInstance(Class<?> type) {
        if (!isKotlin(type)
                || !Modifier.isFinal(type.getModifiers())
                || Stream.of(type.getDeclaredConstructors())
                        .anyMatch(each -> !each.isSynthetic() && !Modifier.isPrivate(each.getModifiers()))) {
            return Optional.empty();
        }
        Optional<Field> own = constant(type, "INSTANCE", type);
        Class<?> outer = type.getDeclaringClass();
        // The constants of a companion object are fields of its class, so any class may have one named INSTANCE.
        boolean hasCompanion = Stream.of(type.getDeclaredClasses())
                .anyMatch(each -> constant(type, each.getSimpleName(), each).isPresent());
        if (hasCompanion || type.isEnum()) {
            return Optional.empty();
        }
        return own.isPresent() || outer == null ? own : constant(outer, type.getSimpleName(), type);
    }

    private static Optional<Field> constant(Class<?> owner, String name, Class<?> type) {
        return Stream.of(owner.getDeclaredFields())
                .filter(field -> field.getName().equals(name)
                        && field.getType() == type
                        && Modifier.isStatic(field.getModifiers())
                        && Modifier.isFinal(field.getModifiers())
                        && field.trySetAccessible())
                .findFirst();
    }

    public static boolean isValueClass(Class<?> type) {
        return CONTENTS.get(type).isPresent();
    }

    /** The only field of a value class. */
    public static Field contentOf(Class<?> valueClass) {
        return CONTENTS.get(valueClass).orElseThrow();
    }

    /** The content of a value class; any other object itself. */
    public static @Nullable Object unbox(Object value) {
        return isValueClass(value.getClass()) ? ReflectionUtils.getField(contentOf(value.getClass()), value) : value;
    }

    /** Whether the class is {@code Duration} or an unsigned number. */
    public static boolean isLibraryNumber(Class<?> type) {
        return ENCODED_NUMBERS.contains(type.getName());
    }

    /** The value class whose content a field holds in its place; null if there is none. */
    public static @Nullable Class<?> unboxedIn(Field field) {
        Property property = propertyOf(field);
        return property != null && property.valueClass() != field.getType() ? property.valueClass() : null;
    }

    /** Describes a parameter as if it were a property; null unless Kotlin declares it, and without kotlin-reflect. */
    public static @Nullable Property parameterOf(Method method, int parameter) {
        return canReflect(method.getDeclaringClass()) ? KotlinReflection.parameterOf(method, parameter) : null;
    }

    /** Whether an object is rebuilt by setting its fields, because no constructor can be called by parameter names. */
    public static boolean isPlainData(Class<?> type) {
        return PLAIN_DATA.contains(type.getName()) || isValueClass(type);
    }

    /** Null for a field that backs no Kotlin property, and without kotlin-reflect. */
    public static @Nullable Property propertyOf(Field field) {
        return canReflect(field.getDeclaringClass()) ? KotlinReflection.propertyOf(field) : null;
    }

    /** Null for a class that has none, and without kotlin-reflect. */
    public static @Nullable List<Parameter> primaryConstructorOf(Class<?> type) {
        return canReflect(type) ? KotlinReflection.primaryConstructorOf(type) : null;
    }

    /** The value class that a function declares for a parameter, or for its result if the index is negative; otherwise null. */
    public static @Nullable Class<?> valueClassOf(Method method, int parameter) {
        return isMangled(method) && KotlinDetector.isKotlinReflectPresent()
                ? KotlinReflection.valueClassOf(method, parameter)
                : null;
    }

    /** False if the function uses a value class and kotlin-reflect is absent. */
    public static boolean canSeeValueClasses(Method method) {
        return !isMangled(method) || KotlinDetector.isKotlinReflectPresent();
    }

    /** Kotlin appends a hash to the name of a function that uses a value class. */
    private static boolean isMangled(Method method) {
        return method.getName().contains("-") && isKotlin(method.getDeclaringClass());
    }

    private static boolean canReflect(Class<?> type) {
        return KotlinDetector.isKotlinReflectPresent() && isKotlin(type);
    }

    /** Whether the property is a {@code List}, {@code Set}, {@code Map} or {@code Collection}, and read-only at every depth. */
    public static boolean isReadOnlyCollection(Field field) {
        Property property = COLLECTIONS.contains(field.getType()) ? propertyOf(field) : null;
        return property != null && !property.mutableCollection();
    }

    /** How to make a property immutable, as sentences; null unless it is a Kotlin {@code var} or collection. */
    public static @Nullable String adviceForMutable(Field field) {
        if (!isKotlin(field.getDeclaringClass())) {
            return null;
        }
        String copy = " To change a value, put a changed copy.";
        if (!Modifier.isFinal(field.getModifiers())) {
            return "Declare '" + field.getName() + "' as a val instead of a var." + copy;
        }
        if (!Collection.class.isAssignableFrom(field.getType()) && !Map.class.isAssignableFrom(field.getType())) {
            return null;
        }
        return KotlinDetector.isKotlinReflectPresent()
                ? "Declare '" + field.getName() + "' as a read-only List, Set or Map, with read-only elements." + copy
                : "To have a read-only List, Set or Map recognized, " + ADD_REFLECT + ".";
    }

    /** Whether the number in a value class is an encoding of the value, which neither sorts nor prints as the value does. */
    public static boolean isEncodedNumber(Class<?> type) {
        if (isLibraryNumber(type)) {
            return true;
        }
        return isValueClass(type)
                && Stream.of(type.getDeclaredFields())
                        .anyMatch(field -> !Modifier.isStatic(field.getModifiers()) && problemWithOrder(field) != null);
    }

    /** Why the stored form of a class does not sort as its values do, as a clause; null if it does. */
    public static @Nullable String problemWithOrder(Class<?> type) {
        return isEncodedNumber(type)
                ? type.getName() + " is stored as a number with another order; use Long or java.time.Duration"
                : null;
    }

    /** The same for a property, whose field may hold a value class as a plain number. */
    public static @Nullable String problemWithOrder(Field field) {
        Class<?> owner = field.getDeclaringClass();
        if (field.getType().isPrimitive() && isKotlin(owner) && !KotlinDetector.isKotlinReflectPresent()) {
            // Kotlin appends a hash to the name of a getter that returns a value class.
            boolean mangled = Stream.of(owner.getDeclaredMethods())
                    .anyMatch(method -> method.getName().matches("get[^-]+-(?!impl).+"));
            return mangled ? "the order of " + owner.getSimpleName() + " is unknown; " + ADD_REFLECT : null;
        }
        Property property = propertyOf(field);
        Class<?> valueClass = property != null ? property.valueClass() : null;
        return problemWithOrder(valueClass != null ? valueClass : field.getType());
    }
}
