package io.raftify.replication.encoding.exact;

import io.raftify.replication.bytecode.ClassCode;
import io.raftify.replication.types.ClassModel;
import io.raftify.replication.types.ValueType;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/**
 * What the declaration of a class in a converted value reveals.
 *
 * @param properties the fields that are surely no caches: they are final or have a setter, and are scalar or exposed
 * @param hidden the other fields, except evident caches and factories
 * @param mutable whether it offers a way to change it; immutable library classes often have mutable parts
 */
@NullMarked
record ConvertedClass(List<Field> properties, List<Field> hidden, boolean mutable) {

    private static final Pattern CACHE = Pattern.compile("(?i)cache|memoized|modCount");
    private static final Pattern READS =
            Pattern.compile("accept|check|copy|forEach|format|notify|out|print|serialize|std|validate|wait|write");

    private static final ClassValue<ConvertedClass> BY_CLASS = new ClassValue<>() {
        @Override
        protected ConvertedClass computeValue(Class<?> type) {
            ClassModel model = ClassModel.of(type);
            boolean iterable = Iterable.class.isAssignableFrom(type);
            // A class that serializes and compares itself keeps its representation in transient fields.
            List<Field> fields = (model.hasEquals() && Losses.writesItself(type)
                            ? model.treeFields()
                            : model.stateFields())
                    .stream()
                            .filter(field -> !ClassModel.isJdk(field.getDeclaringClass()) && field.trySetAccessible())
                            .filter(field -> !iterable || !model.hasEquals() || isBesideElements(field))
                            .toList();
            List<Field> properties = fields.stream()
                    .filter(field ->
                            !iterable && !Modifier.isTransient(field.getModifiers()) && isProperty(type, field))
                    .toList();
            List<Field> hidden = fields.stream()
                    .filter(field -> !properties.contains(field)
                            && !field.isSynthetic()
                            && !Supplier.class.isAssignableFrom(field.getType())
                            && !field.getType().getSimpleName().equals("Supplier")
                            && !CACHE.matcher(field.getName()).find()
                            && !ClassCode.isFilledOnFirstUse(field))
                    .toList();
            return new ConvertedClass(
                    properties,
                    hidden,
                    hidden.stream()
                                    .anyMatch(field -> (field.getModifiers()
                                                    & (Modifier.FINAL
                                                            | Modifier.TRANSIENT
                                                            | Modifier.PRIVATE
                                                            | Modifier.PROTECTED))
                                            == 0)
                            || Stream.of(ReflectionUtils.getUniqueDeclaredMethods(type))
                                    .anyMatch(ConvertedClass::isMutator)
                            || ClassCode.hasFluentMutator(type));
        }
    };

    static ConvertedClass of(Object value) {
        return BY_CLASS.get(value.getClass());
    }

    /** The structure of a container, such as an offset or a capacity, is no part of its value. */
    private static boolean isBesideElements(Field field) {
        return ValueType.isScalar(field.getType()) && (!field.getType().isPrimitive() || isExposed(field));
    }

    private static boolean isExposed(Field field) {
        return Modifier.isPublic(field.getModifiers())
                || Stream.of(field.getName(), "get" + StringUtils.capitalize(field.getName()))
                        .anyMatch(getter -> ClassUtils.hasMethod(field.getDeclaringClass(), getter, new Class<?>[0]));
    }

    private static boolean isProperty(Class<?> type, Field field) {
        String name = StringUtils.capitalize(field.getName());
        return (isExposed(field) || ValueType.isScalar(field.getType()))
                && (Modifier.isFinal(field.getModifiers())
                        || ClassUtils.hasMethod(type, "set" + name, field.getType()));
    }

    /** Immutable collections deprecate the mutators that they inherit. */
    private static boolean isMutator(Method method) {
        int modifiers = method.getModifiers();
        return (modifiers & (Modifier.STATIC | Modifier.PRIVATE | Modifier.PROTECTED)) == 0
                && (Modifier.isPublic(modifiers)
                        || !Modifier.isPublic(method.getDeclaringClass().getModifiers()))
                && !method.isDefault()
                && !method.isAnnotationPresent(Deprecated.class)
                && (method.getName().matches("set([A-Z].*)?")
                        || (method.getReturnType() == void.class
                                && !READS.matcher(method.getName()).lookingAt()));
    }
}
