package io.raftify.replication.stored.keys;

import io.raftify.replication.encoding.exact.ConvertedValues;
import io.raftify.replication.kotlin.KotlinTypes;
import io.raftify.replication.types.SealedTypes;
import java.lang.reflect.Field;
import java.lang.reflect.TypeVariable;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Encodes the first components of a key. No component's encoding is the start of another's, so exactly the keys with these
 * components start with the resulting bytes.
 *
 * @since 0.1.0
 */
@NullMarked
public final class KeyPrefix {

    /** No component has this tag. */
    private static final byte[] NO_MATCH = {(byte) 0xfe};

    private static final ClassValue<List<Component>> COMPONENTS = new ClassValue<>() {
        @Override
        protected List<Component> computeValue(Class<?> type) {
            return ValueClasses.isOrdered(type)
                    ? Keys.components(type).stream().map(Component::of).toList()
                    : List.of();
        }
    };

    /**
     * A component as the source code declares it.
     *
     * @param unboxed whether the type is a Kotlin value class, of which the field holds only the content
     * @param nullable whether null in the field is a null component, and not the content of a value class
     */
    private record Component(Field field, ResolvableType type, boolean unboxed, boolean nullable) {

        static Component of(Field field) {
            Class<?> valueClass = KotlinTypes.unboxedIn(field);
            if (valueClass == null || !ValueClasses.isOrdered(valueClass)) {
                return new Component(field, ResolvableType.forField(field), false, true);
            }
            boolean nullable =
                    Objects.requireNonNull(KotlinTypes.propertyOf(field)).nullable();
            return new Component(field, ResolvableType.forClass(valueClass), true, nullable);
        }

        /** This component of the owner. If the owner's type arguments are unknown, the value gives the type. */
        TypedValue in(TypedValue owner) {
            Object value = owner.value == null ? null : valueIn(owner.value);
            if (unboxed || field.getGenericType() instanceof Class) {
                return new TypedValue(type, value);
            }
            ResolvableType resolved = ResolvableType.forField(field, owner.type);
            return field.getGenericType() instanceof TypeVariable && !canBeInKey(resolved.toClass())
                    ? TypedValue.of(value)
                    : new TypedValue(resolved, value);
        }

        private @Nullable Object valueIn(Object owner) {
            Object content = ReflectionUtils.getField(field, owner);
            if (!unboxed || (content == null && nullable)) {
                return content;
            }
            return Keys.create(Keys.constructor(type.toClass()), Collections.singletonList(content));
        }

        /** Encodes a value as this component's field would hold it. */
        byte[] encode(@Nullable Object value) {
            if (value == null) {
                return nullable ? Keys.encodeComponent(null) : NO_MATCH;
            }
            return Keys.encodeComponent(unboxed ? Keys.valuesOf(value).get(0) : value);
        }
    }

    /** The type is {@code NONE} if it is unknown. */
    private record TypedValue(ResolvableType type, @Nullable Object value) {

        static TypedValue of(@Nullable Object value) {
            if (value == null) {
                return new TypedValue(ResolvableType.NONE, null);
            }
            Class<?> converted = ConvertedValues.convertedClassOf(value);
            return new TypedValue(
                    ResolvableType.forClass(converted != null ? converted : SealedTypes.classOf(value)), value);
        }

        Class<?> raw() {
            return ClassUtils.resolvePrimitiveIfNecessary(type.toClass());
        }
    }

    private KeyPrefix() {}

    /**
     * Encodes a prefix for the keys of a declared type.
     *
     * @throws IllegalArgumentException if the prefix does not match that type
     */
    public static byte[] forType(Object prefix, ResolvableType keyType) {
        return encode(prefix, new TypedValue(keyType, null));
    }

    /**
     * Encodes a prefix for the keys that have the type of the given one.
     *
     * @throws IllegalArgumentException if the prefix does not match that type
     */
    public static byte[] forKeysLike(Object prefix, Object key) {
        return encode(prefix, TypedValue.of(key));
    }

    private static byte[] encode(Object given, TypedValue key) {
        TypedValue prefix = TypedValue.of(given);
        List<Component> ofPrefix = COMPONENTS.get(prefix.raw());
        List<Component> ofKey = COMPONENTS.get(key.raw());
        if (ofKey.isEmpty()) {
            throw mismatch(prefix, key, "the key has no components");
        }
        if (ofPrefix.isEmpty()) {
            throw mismatch(
                    prefix,
                    key,
                    "it is not a record with components, or an immutable class with one constructor that takes all its fields");
        }
        if (ofPrefix.size() > ofKey.size()) {
            throw mismatch(prefix, key, "it has more components than the key");
        }
        KeyOutput out = new KeyOutput();
        out.write(Keys.RECORD);
        for (int i = 0; i < ofPrefix.size(); i++) {
            Component expected = ofKey.get(i);
            String name = ofPrefix.get(i).field.getName();
            if (!name.equals(expected.field.getName())) {
                throw mismatch(
                        prefix, key, "it has '" + name + "' where the key has '" + expected.field.getName() + "'");
            }
            TypedValue component = ofPrefix.get(i).in(prefix);
            String difference = typeDifference(name, component, expected.in(key));
            if (difference != null) {
                throw mismatch(prefix, key, difference);
            }
            out.write(expected.encode(component.value));
        }
        return out.toByteArray();
    }

    /** How the types of two components differ, as a clause; null if they do not. */
    private static @Nullable String typeDifference(String path, TypedValue inPrefix, TypedValue inKey) {
        if (inPrefix.type.resolve() == null || inKey.type.resolve() == null) {
            return null;
        }
        if (inPrefix.raw() != inKey.raw()) {
            return "its component '" + path + "' has the type " + inPrefix.type + ", but the key has " + inKey.type;
        }
        if (inPrefix.value == null) {
            return null;
        }
        // The same class may have other type arguments.
        for (Component part : COMPONENTS.get(inKey.raw())) {
            String difference = typeDifference(path + "." + part.field.getName(), part.in(inPrefix), part.in(inKey));
            if (difference != null) {
                return difference;
            }
        }
        return null;
    }

    private static boolean canBeInKey(Class<?> type) {
        return type.isEnum()
                || ScalarKey.of(type) != null
                || ValueClasses.isComposite(type)
                || ConvertedValues.hasConverter(type);
    }

    private static IllegalArgumentException mismatch(TypedValue prefix, TypedValue key, String cause) {
        List<String> names = COMPONENTS.get(key.raw()).stream()
                .map(component -> component.field.getName())
                .toList();
        String action = names.isEmpty()
                ? "Use subMap for a range of such keys."
                : "Pass a record of the first components of " + names + ", with the same names, types and order.";
        return new IllegalArgumentException(prefix.raw().getName() + " is not a prefix of the key "
                + key.raw().getName() + ": " + cause + ". " + action);
    }
}
