package io.raftify.replication.encoding.containers;

import io.raftify.replication.types.ClassModel;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The methods with which a subclass of a collection of the JDK gets its old content back. They are those of the JDK, because an override
 * could reorder the elements, or convert them a second time.
 */
@NullMarked
record InheritedWrites(MethodHandle clear, MethodHandle insert) {

    private static final ClassValue<Optional<InheritedWrites>> BY_CLASS = new ClassValue<>() {
        @Override
        protected Optional<InheritedWrites> computeValue(Class<?> type) {
            return Optional.ofNullable(find(type));
        }
    };

    /** Returns null for a class of the JDK, for a facade, and for a class that may keep its own record of the elements. */
    static @Nullable InheritedWrites of(Class<?> type) {
        return BY_CLASS.get(type).orElse(null);
    }

    private static @Nullable InheritedWrites find(Class<?> type) {
        boolean isContainer = Map.class.isAssignableFrom(type) || Collection.class.isAssignableFrom(type);
        if (!isContainer || ClassModel.isJdk(type) || Tracked.class.isAssignableFrom(type) || refersToObjects(type)) {
            return null;
        }
        Class<?> subclass = type;
        while (!ClassModel.isJdk(subclass.getSuperclass())) {
            subclass = subclass.getSuperclass();
        }
        Class<?> jdk = subclass.getSuperclass();
        if (jdk == Object.class || Modifier.isAbstract(jdk.getModifiers())) {
            return null;
        }
        try {
            MethodHandles.Lookup lookup = MethodHandles.privateLookupIn(subclass, MethodHandles.lookup());
            return new InheritedWrites(
                    lookup.findSpecial(jdk, "clear", MethodType.methodType(void.class), subclass),
                    findInsert(lookup, jdk, subclass));
        } catch (ReflectiveOperationException closedModule) {
            return null;
        }
    }

    private static boolean refersToObjects(Class<?> type) {
        return ClassModel.of(type).treeFields().stream()
                .filter(field -> !field.isSynthetic() && !ClassModel.isJdk(field.getDeclaringClass()))
                .anyMatch(field -> !field.getType().isPrimitive() && field.getType() != String.class);
    }

    /** Takes the method that the others delegate to. */
    private static MethodHandle findInsert(MethodHandles.Lookup lookup, Class<?> jdk, Class<?> subclass)
            throws ReflectiveOperationException {
        if (Map.class.isAssignableFrom(jdk)) {
            return lookup.findSpecial(jdk, "put", MethodType.genericMethodType(2), subclass);
        }
        if (Deque.class.isAssignableFrom(jdk)) {
            return lookup.findSpecial(jdk, "addLast", MethodType.methodType(void.class, Object.class), subclass);
        }
        String name = Queue.class.isAssignableFrom(jdk) ? "offer" : "add";
        return lookup.findSpecial(jdk, name, MethodType.methodType(boolean.class, Object.class), subclass);
    }

    /** @param contents as from {@link Contents#of} */
    void replace(Object container, @Nullable Object[] contents) {
        try {
            clear.invoke(container);
            if (container instanceof Map<?, ?>) {
                for (int i = 0; i < contents.length; i += 2) {
                    insert.invoke(container, contents[i], contents[i + 1]);
                }
            } else {
                for (Object element : contents) {
                    insert.invoke(container, element);
                }
            }
        } catch (RuntimeException | Error ofAnElement) {
            throw ofAnElement;
        } catch (Throwable failure) {
            throw new IllegalStateException("A " + container.getClass().getName() + " cannot be filled.", failure);
        }
    }
}
