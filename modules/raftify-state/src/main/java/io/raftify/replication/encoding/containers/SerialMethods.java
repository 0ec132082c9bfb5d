package io.raftify.replication.encoding.containers;

import java.lang.invoke.MethodHandle;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/**
 * Methods of serialization, which the JDK hands out through {@code sun.reflect.ReflectionFactory}. That class is exported for such use.
 * It is called by name, because the compiler's warning about it cannot be suppressed.
 */
@NullMarked
final class SerialMethods {

    /** Takes a {@code LinkedHashMap} and an {@code ObjectOutputStream}. */
    static final MethodHandle WRITE_FIELDS_OF_LINKED_MAP =
            find("defaultWriteObjectForSerialization", LinkedHashMap.class);

    /** Takes a {@code HashMap} and an {@code ObjectInputStream}. */
    static final MethodHandle READ_HASH_MAP = find("readObjectForSerialization", HashMap.class);

    private SerialMethods() {}

    private static MethodHandle find(String method, Class<?> type) {
        try {
            Class<?> factoryType = Class.forName("sun.reflect.ReflectionFactory");
            Object factory = factoryType.getMethod("getReflectionFactory").invoke(null);
            return (MethodHandle) Objects.requireNonNull(
                    factoryType.getMethod(method, Class.class).invoke(factory, type));
        } catch (ReflectiveOperationException missing) {
            throw new IllegalStateException(
                    "This JVM lacks the module jdk.unsupported. Add it to the runtime image.", missing);
        }
    }
}
