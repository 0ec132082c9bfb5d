package io.raftify.replication.types;

import io.raftify.annotation.Formerly;
import io.raftify.replication.bytecode.Subclasses;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.StringUtils;

/**
 * The classes that an interface or an abstract class stands for. A sealed type lists them itself. An <em>open</em> type, which is one of
 * the application's that is not sealed, stands for its {@link Subclasses} on the class path.
 *
 * @since 0.1.0
 */
@NullMarked
public final class SealedTypes {

    /** Deeper type arguments become {@code Object}, which ends a hierarchy whose arguments grow with each level. */
    private static final int MAX_GENERIC_DEPTH = 8;

    /** Bounds the search through a class whose type arguments grow with each level. */
    private static final int MAX_TYPES = 50_000;

    private static final ResolvableType UNKNOWN = ResolvableType.forClass(Object.class);

    private static final String LAZY_REFERENCE_ADVICE =
            "; it is a lazy JPA reference, so pass the entity's id, or a record with the values that are needed";

    /**
     * One class that a value of a sealed type can have.
     *
     * @param name under which it is stored
     * @param type with the type arguments that follow from those of the sealed type
     * @param original whether the sealed type replaced this class, whose values are therefore still stored without a name
     */
    public record Subtype(String name, ResolvableType type, boolean original) {

        /** The name that is stored with each value; empty for the original subtype. */
        public String tag() {
            return original ? "" : name;
        }

        /** Whether the class is {@code non-sealed}. */
        public boolean isOpen() {
            Class<?> raw = type.toClass();
            return !raw.isEnum() && !raw.isSealed() && !Modifier.isFinal(raw.getModifiers());
        }
    }

    private SealedTypes() {}

    /** Whether a declaration of this type stands for its subtypes. A concrete class stands only for itself. */
    public static boolean hasSubtypes(Class<?> type) {
        return Modifier.isAbstract(type.getModifiers())
                && !type.isEnum()
                && !type.isArray()
                && !type.isPrimitive()
                && !type.getName().startsWith("java.")
                && !isContainer(type)
                && Converter.of(type) == null
                && (type.isSealed() || Subclasses.isOfApplication(type));
    }

    /** Whether the type {@linkplain #hasSubtypes has subtypes}, and lists them itself. */
    public static boolean isSealed(Class<?> type) {
        return type.isSealed() && hasSubtypes(type);
    }

    /** Whether the type is open, or permits an open type. Its values may have a class that was not found, such as that of a test. */
    public static boolean hasOpenLevel(Class<?> type) {
        return hasSubtypes(type) && levelsOf(type, false).anyMatch(level -> !level.isSealed() && hasSubtypes(level));
    }

    /** The classes that a value can have, at all levels of the hierarchy, each once, sorted by name. */
    public static List<Subtype> subtypesOf(ResolvableType type) {
        return hasSubtypes(type.toClass()) ? subtypesOf(type, true) : List.of();
    }

    /** As {@link #subtypesOf}, without a search for the subclasses of open types; empty unless the type {@link #isSealed}. */
    public static List<Subtype> permittedBy(ResolvableType type) {
        return isSealed(type.toClass()) ? subtypesOf(type, false) : List.of();
    }

    private static List<Subtype> subtypesOf(ResolvableType type, boolean search) {
        Map<Class<?>, ResolvableType> found = new HashMap<>();
        collect(type, search, false, found);
        String original = originalName(type.toClass());
        return found.values().stream()
                .map(each -> {
                    String name = nameOf(each.toClass());
                    return new Subtype(name, each, name.equals(original));
                })
                .sorted(Comparator.comparing(Subtype::name)
                        .thenComparing(each -> each.type().toClass().getName()))
                .toList();
    }

    /** The types of {@link #permittedBy}. */
    public static Stream<ResolvableType> typesOf(ResolvableType type) {
        return permittedBy(type).stream().map(Subtype::type);
    }

    /**
     * The sealed types that a value of this type can hold at any depth, in the order in which they are found.
     *
     * @param inJson whether a class is assumed to hold values of its type arguments even if no field does, and open types are left to
     *     the application's mapper
     */
    public static List<ValueType> within(ValueType root, boolean inJson) {
        return ValueType.reach(List.of(root), type -> switch (type.kind()) {
                    case RECORD, CLASS, SEALED, CONVERTED ->
                        inJson
                                ? Stream.concat(
                                                type.declaredParts().stream()
                                                        .filter(part -> !part.isTransient())
                                                        .map(ValueType.Part::type),
                                                type.arguments().stream())
                                        .toList()
                                : type.treeTypes();
                    default -> type.arguments();
                })
                .limit(MAX_TYPES)
                .filter(type -> type.kind() == ValueType.Kind.SEALED
                        && (!inJson || type.raw().isSealed()))
                .toList();
    }

    /** The class of a value. For an enum constant with a body, which has a class of its own, it is the enum. */
    public static Class<?> classOf(Object value) {
        return value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
    }

    /** The clause for a value whose class is none of the {@link #subtypesOf}. */
    public static String notPermitted(Class<?> sealed, Object value) {
        if (isLazyReference(value)) {
            return "an object of " + value.getClass().getName() + " is not one of the permitted subtypes of "
                    + sealed.getName() + LAZY_REFERENCE_ADVICE;
        }
        return "an object of " + value.getClass().getName() + " is not one of the permitted subtypes of "
                + sealed.getName() + ", and would be deserialized as another class; "
                + (hasOpenLevel(sealed)
                        ? "use a named class in the application's own packages, and not one of a test"
                        : "seal its superclass and permit it");
    }

    /** Hibernate need not be on the class path. */
    private static boolean isLazyReference(Object value) {
        return Stream.of(value.getClass().getInterfaces())
                .anyMatch(type -> type.getName().equals("org.hibernate.proxy.HibernateProxy"));
    }

    /** What to add to the rejection of a value whose class extends the declared one. */
    public static String adviceFor(Class<?> concrete, Object value) {
        if (isLazyReference(value)) {
            return LAZY_REFERENCE_ADVICE;
        }
        return concrete.isSealed()
                ? "; make the sealed class abstract, or declare a sealed interface above it"
                : "; declare the subclass itself, or an interface or abstract class that both extend";
    }

    /** The clause for stored data with a {@linkplain Subtype#tag() tag} that the declared type does not have. */
    public static String unknownTag(Class<?> declared, String tag) {
        if (tag.isEmpty()) {
            return "a value was stored without a subtype, and " + declared.getName()
                    + " has subtypes; if it replaced a class, mark it @Formerly with the name of that subtype";
        }
        String name = StringUtils.truncate(tag);
        return "a value was stored as the subtype '" + name + "', which " + declared.getName()
                + " does not permit; deploy a version that has it, or, if it was renamed, mark it @Formerly(\"" + name
                + "\")";
    }

    /** Why the subtypes cannot be told apart or created, as a clause; null if they can. */
    public static @Nullable String problemWith(ResolvableType type) {
        String sealed = type.toClass().getSimpleName();
        Class<?> withLambda = levelsOf(type.toClass(), true)
                .filter(Class::isInterface)
                .flatMap(level -> Subclasses.withLambdasOf(level).stream())
                .findFirst()
                .orElse(null);
        if (withLambda != null) {
            return sealed + " is an interface that " + withLambda.getName()
                    + " implements with a lambda, which cannot be stored; replace the lambda by a record or an enum constant";
        }
        Map<String, Class<?>> byName = new HashMap<>();
        for (Subtype subtype : subtypesOf(type)) {
            Class<?> raw = subtype.type().toClass();
            if (raw.isAnonymousClass()) {
                return sealed + " has the anonymous subclass " + raw.getName()
                        + ", which cannot be stored; replace it by a record or a static class";
            }
            Class<?> other = byName.put(subtype.name(), raw);
            if (other != null) {
                return sealed + " would store both " + other.getName() + " and " + raw.getName() + " as '"
                        + subtype.name() + "'; give the newer one another name, or mark it @Formerly(\"OtherName\")";
            }
            if (subtype.name().isBlank()) {
                return raw.getName() + " has an empty name in @Formerly; give the name under which it was first stored";
            }
            if (isContainer(raw)) {
                return sealed + " permits " + raw.getSimpleName()
                        + ", which is a collection or map; use a record that holds one";
            }
            if (!raw.isEnum() && Modifier.isAbstract(raw.getModifiers())) {
                return (raw == type.toClass()
                                ? sealed + " is " + (raw.isInterface() ? "an interface" : "abstract")
                                : sealed + " permits " + raw.getSimpleName() + ", which is non-sealed")
                        + ", and no class in the application's packages "
                        + (raw.isInterface() ? "implements" : "extends")
                        + " it; add such a class, or declare a concrete type";
            }
        }
        String original = originalName(type.toClass());
        return original == null || byName.containsKey(original)
                ? null
                : sealed + " is marked @Formerly(\"" + original + "\"), but has no subtype that is stored under that"
                        + " name; name the subtype that it replaced, or remove the annotation if it was only renamed";
    }

    private static boolean isContainer(Class<?> type) {
        return Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type);
    }

    /** The name under which a subtype is stored. */
    public static String nameOf(Class<?> subtype) {
        Formerly formerly = subtype.getAnnotation(Formerly.class);
        return formerly != null ? formerly.value() : subtype.getSimpleName();
    }

    private static @Nullable String originalName(Class<?> sealed) {
        Formerly formerly = sealed.getAnnotation(Formerly.class);
        return formerly != null ? formerly.value() : null;
    }

    /** The type and everything below it, including the abstract levels. */
    private static Stream<Class<?>> levelsOf(Class<?> type, boolean search) {
        return Stream.concat(
                Stream.of(type),
                childrenOf(type, search && hasSubtypes(type)).stream().flatMap(child -> levelsOf(child, search)));
    }

    private static List<Class<?>> childrenOf(Class<?> type, boolean search) {
        if (type.isEnum() || Modifier.isFinal(type.getModifiers())) {
            return List.of();
        }
        return type.isSealed() ? List.of(type.getPermittedSubclasses()) : search ? Subclasses.of(type) : List.of();
    }

    /**
     * Adds the concrete classes at and below the type. An open type without any is added itself, for {@link #problemWith} to refuse.
     *
     * @param belowOpen whether an open type is above it. Only then do the subclasses of a concrete class count
     */
    private static void collect(
            ResolvableType type, boolean search, boolean belowOpen, Map<Class<?>, ResolvableType> found) {
        Class<?> raw = type.toClass();
        boolean concrete = raw.isEnum() || !Modifier.isAbstract(raw.getModifiers());
        boolean open = belowOpen || (search && !concrete && !raw.isSealed());
        for (Class<?> child : childrenOf(raw, open)) {
            ResolvableType subtype = specialize(child, type);
            if (subtype != null) {
                collect(subtype, search, open, found);
            }
        }
        if (concrete
                || (!belowOpen
                        && !raw.isSealed()
                        && (!search || found.keySet().stream().noneMatch(raw::isAssignableFrom)))) {
            // Of two paths to a class, one may leave its type arguments unknown.
            found.merge(raw, type, (one, other) -> unknowns(other) < unknowns(one) ? other : one);
        }
    }

    private static long unknowns(ResolvableType type) {
        return Stream.of(type.getGenerics())
                .filter(argument -> argument.toClass() == Object.class)
                .count();
    }

    /** Derives {@code Ok<String>} from {@code Result<String>}; null if the subtype implements only a {@code Result<List<T>>}. */
    private static @Nullable ResolvableType specialize(Class<?> subtype, ResolvableType parent) {
        if (subtype.getTypeParameters().length == 0) {
            return ResolvableType.forClass(subtype);
        }
        Map<Type, ResolvableType> arguments = new HashMap<>();
        boolean possible = Stream.concat(
                        Stream.ofNullable(subtype.getGenericSuperclass()), Stream.of(subtype.getGenericInterfaces()))
                .filter(each -> each instanceof ParameterizedType generic && generic.getRawType() == parent.toClass())
                .allMatch(each -> bind(each, parent, arguments));
        return possible ? withArguments(subtype, arguments) : null;
    }

    /** The class with those type arguments that make the pattern, which uses its variables, match the actual type. */
    static ResolvableType withArguments(Class<?> generic, Type pattern, ResolvableType actual) {
        Map<Type, ResolvableType> arguments = new HashMap<>();
        return generic.getTypeParameters().length > 0 && bind(pattern, actual, arguments)
                ? withArguments(generic, arguments)
                : ResolvableType.forClass(generic);
    }

    private static ResolvableType withArguments(Class<?> subtype, Map<Type, ResolvableType> arguments) {
        return ResolvableType.forClassWithGenerics(
                subtype,
                Stream.of(subtype.getTypeParameters())
                        .map(variable -> resolved(arguments.getOrDefault(variable, UNKNOWN), MAX_GENERIC_DEPTH))
                        .toArray(ResolvableType[]::new));
    }

    /** Returns false if the pattern has type arguments of its own, and its class is unrelated to the actual one. */
    private static boolean bind(Type pattern, ResolvableType actual, Map<Type, ResolvableType> arguments) {
        if (pattern instanceof TypeVariable<?>) {
            arguments.putIfAbsent(pattern, actual);
        } else if (pattern instanceof GenericArrayType array) {
            return actual.isArray() && bind(array.getGenericComponentType(), actual.getComponentType(), arguments);
        } else if (pattern instanceof WildcardType wildcard) {
            return bind(wildcard.getUpperBounds()[0], actual, arguments);
        } else if (pattern instanceof ParameterizedType generic) {
            if (generic.getRawType() != actual.toClass()) {
                // Kotlin's variance allows a subclass here.
                return actual.toClass().isAssignableFrom((Class<?>) generic.getRawType());
            }
            Type[] patterns = generic.getActualTypeArguments();
            for (int i = 0; i < patterns.length; i++) {
                if (!bind(patterns[i], actual.getGeneric(i), arguments)) {
                    return false;
                }
            }
        }
        return true;
    }

    /** The type without variables, which would mean something else within the subtype. */
    private static ResolvableType resolved(ResolvableType type, int depth) {
        Class<?> raw = type.toClass();
        if (depth == 0) {
            return UNKNOWN;
        }
        if (raw.isArray()) {
            return ResolvableType.forArrayComponent(resolved(type.getComponentType(), depth - 1));
        }
        ResolvableType[] arguments = new ResolvableType[raw.getTypeParameters().length];
        for (int i = 0; i < arguments.length; i++) {
            arguments[i] = resolved(type.getGeneric(i), depth - 1);
        }
        return arguments.length == 0
                ? ResolvableType.forClass(raw)
                : ResolvableType.forClassWithGenerics(raw, arguments);
    }
}
