package io.raftify.replication.types;

import io.raftify.replication.bytecode.ClassCode;
import io.raftify.replication.kotlin.KotlinTypes;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The objects of one class that are in its static final fields, or in those of a supertype or of the enclosing class. Applications
 * compare them by identity. A constant that can change is not included, because every copy of it would become an alias. Thread-safe.
 *
 * <p>A constant whose class has an {@code equals} method keeps its identity only in replicated fields in the heap. In an argument, a result
 * or a stored map, it comes back as an equal copy. A record always comes back as a copy.
 *
 * @since 0.1.0
 */
public final class Constants {

    /** Tags are in a range that CBOR leaves unassigned. Releases that do not know them ignore them. */
    private static final int TAG_BIT = 1 << 30;

    private static final int MAX_OBJECTS = 1_000;
    private static final Pattern UNMODIFIABLE = Pattern.compile(
            "java\\.util\\.(ImmutableCollections\\$|Collections\\$(Empty|Singleton|Unmodifiable)).+|kotlin\\.collections\\.Empty.+");

    private static final ClassValue<Constants> BY_CLASS = new ClassValue<>() {
        @Override
        protected Constants computeValue(Class<?> type) {
            return new Constants(type);
        }
    };

    private static final ClassValue<Boolean> FIXED_FIELDS = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return ClassModel.of(type).stateFields().stream()
                    .allMatch(field -> field.trySetAccessible()
                            && (Modifier.isFinal(field.getModifiers())
                                    || ((Modifier.isPrivate(field.getModifiers()) || hasPrivateConstructors(type))
                                            && !ClassCode.isReassigned(field))));
        }
    };

    private final Class<?> type;
    private final IdentityHashMap<Object, Integer> tags = new IdentityHashMap<>();
    private final Map<Integer, Object> byTag = new LinkedHashMap<>();
    private final List<String> mutable = new ArrayList<>();

    private Constants(Class<?> type) {
        this.type = type;
        for (Field field : fieldsFor(type)) {
            Object constant = ReflectionUtils.getField(field, null);
            if (constant == null || constant.getClass() != type) {
                continue;
            }
            int tag = TAG_BIT | (ClassModel.storedName(field).hashCode() & (TAG_BIT - 1));
            if (isFrozen(constant) && byTag.putIfAbsent(tag, constant) == null) {
                tags.putIfAbsent(constant, tag);
            } else if (!tags.containsKey(constant)) {
                mutable.add(field.getDeclaringClass().getSimpleName() + "." + field.getName());
            }
        }
    }

    /** Initializes the classes that declare constants of this one. */
    public static Constants of(Class<?> type) {
        return BY_CLASS.get(type);
    }

    /** Whether the class may have constants. Initializes no class. */
    public static boolean areDeclaredFor(Class<?> type) {
        return !fieldsFor(type).isEmpty();
    }

    /** Whether the stored objects of a class follow the edits of its constants, as those of an enum do. */
    public static boolean followsEdits(Class<?> type) {
        return type.isEnum() || (areDeclaredFor(type) && of(type).areEnumLike());
    }

    private static List<Field> fieldsFor(Class<?> type) {
        if (ClassModel.isJdk(type) || ValueType.of(type).kind() != ValueType.Kind.CLASS || KotlinTypes.isObject(type)) {
            return List.of();
        }
        return Stream.of(
                        Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass),
                        ClassUtils.getAllInterfacesForClassAsSet(type).stream(),
                        Stream.<Class<?>>ofNullable(type.getDeclaringClass()))
                .flatMap(owners -> owners)
                .distinct()
                .filter(owner -> !ClassModel.isJdk(owner))
                .flatMap(Constants::fieldsOf)
                .filter(field -> Modifier.isStatic(field.getModifiers())
                        && Modifier.isFinal(field.getModifiers())
                        && !ClassModel.isJdk(field.getType())
                        && field.getType().isAssignableFrom(type)
                        && field.trySetAccessible())
                .toList();
    }

    private static Stream<Field> fieldsOf(Class<?> owner) {
        try {
            return Stream.of(owner.getDeclaredFields());
        } catch (NoClassDefFoundError absentDependency) {
            return Stream.empty();
        }
    }

    /** Whether nothing in an object can change. False also for a cycle, which exhausts the bound. */
    public static boolean isFrozen(Object constant) {
        List<@Nullable Object> found = new ArrayList<>(List.of(constant));
        for (int i = 0; i < found.size(); i++) {
            Object value = found.get(i);
            if (value == null || value instanceof ZoneId || ValueType.isScalar(value.getClass())) {
                continue;
            }
            Class<?> actual = value.getClass();
            boolean unmodifiable = UNMODIFIABLE.matcher(actual.getName()).matches();
            if (value instanceof Optional<?> optional) {
                found.add(optional.orElse(null));
            } else if (unmodifiable && value instanceof Map<?, ?> map) {
                found.addAll(map.keySet());
                found.addAll(map.values());
            } else if (unmodifiable && value instanceof Collection<?> elements) {
                found.addAll(elements);
            } else if (i < MAX_OBJECTS && !actual.isArray() && !ClassModel.isJdk(actual) && FIXED_FIELDS.get(actual)) {
                ClassModel.of(actual).stateFields().forEach(field -> found.add(ReflectionUtils.getField(field, value)));
            } else {
                return false;
            }
        }
        return true;
    }

    /** A no-argument constructor beside others is there for a framework. */
    private static boolean hasPrivateConstructors(Class<?> type) {
        Constructor<?>[] all = type.getDeclaredConstructors();
        return Stream.of(all)
                .allMatch(each -> each.isSynthetic()
                        || Modifier.isPrivate(each.getModifiers())
                        || (each.getParameterCount() == 0
                                && all.length > 1
                                && !Modifier.isPublic(each.getModifiers())));
    }

    /** The CBOR tag that stands for the name of a constant; 0 for any other object. Part of the stored format. */
    public static int tagOf(Object value) {
        IdentityHashMap<Object, Integer> known = of(value.getClass()).tags;
        return known.isEmpty() ? 0 : known.getOrDefault(value, 0);
    }

    public static boolean isTag(int tag) {
        return tag >= TAG_BIT;
    }

    /** Whether the value is a constant that no copy would equal. */
    public static boolean needsIdentity(Object value) {
        return tagOf(value) != 0 && !ClassModel.of(value.getClass()).hasEquals();
    }

    public @Nullable Object withTag(int tag) {
        return byTag.get(tag);
    }

    public Collection<Object> all() {
        return tags.keySet();
    }

    /** Whether the class is written like an enum, so that the name of a constant counts and not its content. */
    public boolean areEnumLike() {
        return hasPrivateConstructors(type) && !ClassModel.of(type).hasEquals();
    }

    /** The names of the constants that are not included. */
    public List<String> mutable() {
        return mutable;
    }
}
