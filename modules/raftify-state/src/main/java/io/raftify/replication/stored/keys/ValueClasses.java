package io.raftify.replication.stored.keys;

import io.raftify.replication.encoding.exact.ConvertedValues;
import io.raftify.replication.kotlin.KotlinTypes;
import io.raftify.replication.types.ClassModel;
import io.raftify.replication.types.ValueType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the classes that a stored map treats as it does records: final classes with final fields. Heap state and results do not,
 * because such a class may hold an array or a collection, and its objects have an identity there.
 *
 * @since 0.1.0
 */
@NullMarked
public final class ValueClasses {

    /** @param ordered whether one constructor takes all fields, which are then in the order of its parameters */
    private record Layout(boolean composite, List<Field> fields, boolean ordered) {}

    private static final ClassValue<Layout> LAYOUTS = new ClassValue<>() {
        @Override
        protected Layout computeValue(Class<?> type) {
            if (ConvertedValues.hasConverter(type)
                    || (!type.isRecord() && (!isApplicationClass(type) || problemWith(type) != null))) {
                return new Layout(false, List.of(), false);
            }
            List<Field> fields = ClassModel.of(type).stateFields();
            if (!fields.stream().allMatch(Field::trySetAccessible) && !type.isRecord()) {
                return new Layout(false, List.of(), false);
            }
            List<List<Field>> orders = ordersOf(type, fields);
            return orders.size() == 1 ? new Layout(true, orders.get(0), true) : new Layout(true, fields, false);
        }
    };

    private ValueClasses() {}

    /** Whether it is a record, or a class that counts as one. */
    public static boolean isComposite(Class<?> type) {
        return LAYOUTS.get(type).composite;
    }

    /** Whether it is no record, but counts as one. */
    public static boolean isClass(Class<?> type) {
        return !type.isRecord() && isComposite(type);
    }

    /** The accessible fields of a composite. Their order is the same on every JVM only if it {@link #isOrdered}. */
    public static List<Field> fields(Class<?> type) {
        return LAYOUTS.get(type).fields;
    }

    static boolean isOrdered(Class<?> type) {
        return LAYOUTS.get(type).ordered;
    }

    /** The fields of a key type, in the order in which it sorts by them. */
    public static List<ValueType.Part> components(ValueType type) {
        return type.kind() == ValueType.Kind.CONVERTED
                ? type.parts()
                : fields(type.raw()).stream()
                        .flatMap(field -> type.parts().stream().filter(each -> field.equals(each.field())))
                        .toList();
    }

    /** Whether it is a concrete class that is serialized by its fields. */
    public static boolean isApplicationClass(Class<?> type) {
        return !Modifier.isAbstract(type.getModifiers())
                && !type.isArray()
                && !type.isPrimitive()
                && !type.isHidden()
                && Stream.of(Enum.class, Collection.class, Map.class).noneMatch(kind -> kind.isAssignableFrom(type))
                && Stream.of("java.", "javax.", "jdk.", "sun.").noneMatch(type.getName()::startsWith);
    }

    /** Why the fields of an application's class may change or be lost; null if they cannot. */
    public static @Nullable UnfitTypeException problemWith(Class<?> type) {
        boolean kotlin = KotlinTypes.isKotlin(type);
        String name = type.getSimpleName();
        for (Field field : ClassModel.of(type).stateFields()) {
            String member = (kotlin ? "the property '" : "the field '") + field.getName() + "' of "
                    + field.getDeclaringClass().getSimpleName();
            if (!Modifier.isFinal(field.getModifiers())) {
                return new UnfitTypeException(
                        member + " is mutable" + otherMutableFields(type, field),
                        kotlin
                                ? Objects.toString(KotlinTypes.adviceForMutable(field), "Make the field final.")
                                : "Make the field final, or make " + name
                                        + " a record. To change a value, put a new one.");
            }
            if (Modifier.isTransient(field.getModifiers())) {
                return new UnfitTypeException(
                        member + " is transient and would not be stored",
                        kotlin
                                ? "Remove @Transient, or compute it in a getter."
                                : "Remove 'transient', or compute it in a method.");
            }
        }
        return Modifier.isFinal(type.getModifiers()) || type.isSealed()
                ? null
                : new UnfitTypeException(
                        name + " is not final, so a subclass may be mutable",
                        kotlin ? "Remove 'open' from the class." : "Make the class final, or make it a record.");
    }

    private static String otherMutableFields(Class<?> type, Field first) {
        List<String> others = ClassModel.of(type).stateFields().stream()
                .filter(field -> !field.equals(first) && !Modifier.isFinal(field.getModifiers()))
                .map(Field::getName)
                .toList();
        return others.isEmpty() ? "" : ", and so are " + others;
    }

    /** The fields in the order of each constructor that takes all of them. */
    private static List<List<Field>> ordersOf(Class<?> type, List<Field> fields) {
        Stream<List<Field>> orders;
        if (type.isRecord()) {
            orders = Stream.of(ClassModel.of(type).components());
        } else if (KotlinTypes.isValueClass(type)) {
            orders = Stream.of(fields);
        } else {
            // The class file lacks the names in Kotlin's library, and where a parameter has a value class.
            List<KotlinTypes.Parameter> primary = KotlinTypes.primaryConstructorOf(type);
            orders = primary != null && primary.size() == fields.size()
                    ? Stream.of(named(primary.stream().map(KotlinTypes.Parameter::name), fields))
                    : Stream.of(type.getDeclaredConstructors())
                            .filter(constructor -> constructor.getParameterCount() == fields.size())
                            .map(constructor -> named(parameterNames(constructor), fields));
        }
        return orders.filter(order -> order.size() == fields.size() && hasConstructor(type, order))
                .distinct()
                .toList();
    }

    private static Stream<String> parameterNames(Constructor<?> constructor) {
        return Stream.of(constructor.getParameters())
                .filter(Parameter::isNamePresent)
                .map(Parameter::getName);
    }

    private static boolean hasConstructor(Class<?> type, List<Field> fields) {
        List<Class<?>> types = fields.stream().<Class<?>>map(Field::getType).toList();
        return Stream.of(type.getDeclaredConstructors())
                .anyMatch(
                        constructor -> List.of(constructor.getParameterTypes()).equals(types));
    }

    private static List<Field> named(Stream<String> names, List<Field> fields) {
        return names.flatMap(name -> fields.stream()
                        .filter(field -> field.getName().equals(name))
                        .limit(1))
                .toList();
    }
}
