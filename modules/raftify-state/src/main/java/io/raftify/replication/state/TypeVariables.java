package io.raftify.replication.state;

import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.springframework.core.GenericTypeResolver;
import org.springframework.core.ResolvableType;

/** Resolves the type variables in the declarations of a bean. */
@NullMarked
public final class TypeVariables {

    private TypeVariables() {}

    /** The type with the bean class's type variables resolved, also in an array of one. */
    public static Type resolve(Type declared, Class<?> beanClass) {
        if (declared instanceof GenericArrayType array) {
            Type component = resolve(array.getGenericComponentType(), beanClass);
            if (component instanceof Class<?> plain) {
                return plain.arrayType();
            }
            return component.equals(array.getGenericComponentType()) ? declared : new ArrayOf(component);
        }
        if (declared instanceof TypeVariable<?> variable
                && variable.getGenericDeclaration() instanceof Method
                && variable.getBounds()[0] instanceof ParameterizedType bound) {
            // Spring would drop the type arguments of the bound.
            return resolve(bound, beanClass);
        }
        Type resolved = GenericTypeResolver.resolveType(declared, beanClass);
        return hasVariableInWildcard(declared, false) || lacksArguments(resolved)
                ? withoutWildcards(declared, beanClass).getType()
                : resolved;
    }

    /** Spring resolves a variable to a raw class, and leaves the variables within its value unresolved. */
    private static boolean lacksArguments(Type type) {
        if (type instanceof ParameterizedType generic) {
            return Arrays.stream(generic.getActualTypeArguments()).anyMatch(TypeVariables::lacksArguments);
        }
        return type instanceof TypeVariable<?> variable
                ? variable.getBounds()[0] == Object.class
                : type instanceof Class<?> raw && raw.getTypeParameters().length > 0;
    }

    private record ArrayOf(Type getGenericComponentType) implements GenericArrayType {}

    private static boolean hasVariableInWildcard(Type type, boolean inWildcard) {
        if (type instanceof WildcardType wildcard) {
            return hasVariableInWildcard(wildcard.getUpperBounds()[0], true);
        }
        return type instanceof ParameterizedType generic
                ? Arrays.stream(generic.getActualTypeArguments())
                        .anyMatch(each -> hasVariableInWildcard(each, inWildcard))
                : (inWildcard && type instanceof TypeVariable<?>) || narrowsClassVariable(type);
    }

    /** As {@code S} in {@code <S extends T> S save(S entity)}. With a sealed bound, released entries hold the form of that bound. */
    private static boolean narrowsClassVariable(Type type) {
        return type instanceof TypeVariable<?> variable
                && variable.getGenericDeclaration() instanceof Method
                && variable.getBounds()[0] instanceof TypeVariable<?>
                && !ResolvableType.forType(type).toClass().isSealed();
    }

    /** Spring resolves no variable within a wildcard, and Kotlin compiles {@code List<T>} to {@code List<? extends T>}. */
    private static ResolvableType withoutWildcards(Type type, Class<?> beanClass) {
        if (narrowsClassVariable(type)) {
            return withoutWildcards(((TypeVariable<?>) type).getBounds()[0], beanClass);
        }
        if (type instanceof WildcardType wildcard && wildcard.getUpperBounds()[0] != Object.class) {
            return withoutWildcards(wildcard.getUpperBounds()[0], beanClass);
        }
        if (type instanceof ParameterizedType generic) {
            return ResolvableType.forClassWithGenerics(
                    (Class<?>) generic.getRawType(),
                    Arrays.stream(generic.getActualTypeArguments())
                            .map(each -> withoutWildcards(each, beanClass))
                            .toArray(ResolvableType[]::new));
        }
        if (type instanceof TypeVariable<?> variable
                && variable.getGenericDeclaration() instanceof Class<?> owner
                && ResolvableType.forClass(beanClass).as(owner).getType() instanceof ParameterizedType bound) {
            return withoutWildcards(
                    bound.getActualTypeArguments()[
                            List.of(owner.getTypeParameters()).indexOf(variable)],
                    beanClass);
        }
        return ResolvableType.forType(type);
    }
}
