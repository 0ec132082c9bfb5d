package io.raftify.replication.bytecode;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.security.CodeSource;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.asm.Type;
import org.springframework.util.ClassUtils;

/** What the analyses ask of loaded classes. It initializes none. Thread-safe. */
@NullMarked
public final class Classes {

    private static final ClassValue<List<Class<?>>> HIERARCHY = new ClassValue<>() {
        @Override
        protected List<Class<?>> computeValue(Class<?> type) {
            Set<Class<?>> all = new LinkedHashSet<>(List.of(type));
            all.addAll(type.getSuperclass() != null ? get(type.getSuperclass()) : List.of(Object.class));
            Stream.of(type.getInterfaces()).forEach(each -> all.addAll(get(each)));
            return List.copyOf(all);
        }
    };

    private static final ClassValue<Map<String, Method>> METHODS = new ClassValue<>() {
        @Override
        protected Map<String, Method> computeValue(Class<?> type) {
            return Stream.of(type.getDeclaredMethods()).collect(Collectors.toMap(Classes::signature, each -> each));
        }
    };

    private Classes() {}

    /** The class, its superclasses from the nearest up, and then its interfaces. */
    public static Stream<Class<?>> hierarchy(Class<?> type) {
        return HIERARCHY.get(type).stream();
    }

    /** The {@link #hierarchy} without {@code Object}. */
    public static Stream<Class<?>> withSupertypes(Class<?> type) {
        return hierarchy(type).filter(each -> each != Object.class);
    }

    /** The name and the descriptor, which a method shares with those that override it. */
    public static String signature(Method method) {
        return method.getName() + Type.getMethodDescriptor(method);
    }

    /** The method with this signature that the class itself declares, if there is one. */
    public static Stream<Method> declared(Class<?> type, String signature) {
        return Stream.ofNullable(METHODS.get(type).get(signature));
    }

    public static boolean declaresInstanceMethod(Class<?> type, String signature) {
        return declared(type, signature).anyMatch(method -> !Modifier.isStatic(method.getModifiers()));
    }

    /** A generated proxy declares {@code equals} too, which does not count. */
    public static boolean hasEquals(Class<?> type) {
        return !type.isInterface()
                && !Proxy.isProxyClass(type)
                && ClassUtils.getMethod(type, "equals", Object.class).getDeclaringClass() != Object.class;
    }

    /** Takes an internal or a binary name. Throws {@link UnknownReachException} if the loader of {@code from} lacks the class. */
    public static Class<?> load(Class<?> from, String name) {
        try {
            return Class.forName(name.replace('/', '.'), false, from.getClassLoader());
        } catch (ClassNotFoundException absent) {
            throw new UnknownReachException(from.getName() + " refers to the missing class " + absent.getMessage());
        }
    }

    /** Empty if the class or one of its supertypes is missing. The application cannot create an object of it either. */
    public static Stream<Class<?>> loadIfPresent(Class<?> from, String name) {
        try {
            return Stream.of(load(from, name));
        } catch (UnknownReachException | LinkageError absent) {
            return Stream.empty();
        }
    }

    /** For example {@code Map.Entry} for {@code java/util/Map$Entry}. */
    public static String simpleName(String internalName) {
        return internalName.substring(internalName.lastIndexOf('/') + 1).replace('$', '.');
    }

    /** The URL of the class's jar or directory; empty if it has none. */
    static String locationOf(Class<?> type) {
        CodeSource source = type.getProtectionDomain().getCodeSource();
        return source == null ? "" : String.valueOf(source.getLocation());
    }
}
