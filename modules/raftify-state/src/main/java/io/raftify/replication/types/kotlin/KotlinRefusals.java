package io.raftify.replication.types.kotlin;

import io.raftify.replication.kotlin.KotlinTypes;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Why a Kotlin construct cannot be serialized, as a clause with a fix in Kotlin's terms. Each method returns null if it can. */
@NullMarked
public final class KotlinRefusals {

    private KotlinRefusals() {}

    public static @Nullable String of(Class<?> type) {
        String name = type.getName();
        if (name.startsWith("kotlin.jvm.functions.") || name.startsWith("kotlin.reflect.")) {
            return "a function or a reference to code cannot be serialized; use an enum or a sealed type that names it";
        }
        if (name.equals("kotlin.Result")) {
            return "Result can hold any exception; throw it, or use a sealed type";
        }
        if (name.equals("kotlin.collections.ArrayDeque")) {
            return "Kotlin's ArrayDeque cannot be created again from its elements; use java.util.ArrayDeque or a MutableList";
        }
        if (name.equals("kotlin.sequences.Sequence")) {
            return "a Sequence is computed later; use a List";
        }
        if (!KotlinTypes.isKotlin(type)) {
            return null;
        }
        if (type.isMemberClass() && !Modifier.isStatic(type.getModifiers())) {
            return type.getSimpleName() + " is an inner class, which needs its enclosing object; remove 'inner'";
        }
        return null;
    }

    /** The properties of an {@code object} are static fields, which no snapshot holds. */
    public static @Nullable String ofState(Class<?> type) {
        if (!KotlinTypes.isObject(type)) {
            return null;
        }
        return Stream.<Class<?>>iterate(type, level -> level != Object.class, Class::getSuperclass)
                .flatMap(level -> Stream.of(level.getDeclaredFields()))
                .filter(field -> field.getDeclaringClass() == type || !Modifier.isStatic(field.getModifiers()))
                .filter(field -> !field.isSynthetic() && isMutable(field))
                .map(field -> "the object " + type.getSimpleName() + " has the mutable property '" + field.getName()
                        + "', which would not be replicated; make it a class")
                .findFirst()
                .orElse(null);
    }

    private static boolean isMutable(Field field) {
        KotlinTypes.Property property = KotlinTypes.propertyOf(field);
        return !Modifier.isFinal(field.getModifiers()) || (property != null && property.mutableCollection());
    }

    /** For a field whose type was refused. */
    public static @Nullable String of(Field field) {
        if (!KotlinTypes.isKotlin(field.getDeclaringClass())) {
            return null;
        }
        if (field.getName().endsWith("$delegate")) {
            return "a delegated property cannot be serialized; use a plain property, or a getter without a backing field";
        }
        return field.getGenericType() == Object.class
                ? "Any or Result does not say what is in it; name the type, or use a sealed type"
                : null;
    }
}
