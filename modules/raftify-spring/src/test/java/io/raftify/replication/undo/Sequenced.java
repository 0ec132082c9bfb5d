package io.raftify.replication.undo;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Calls the methods of Java 21's sequenced collections. On an earlier JDK, nothing is an instance of these types. */
@NullMarked
enum Sequenced {
    COLLECTION("java.util.SequencedCollection"),
    MAP("java.util.SequencedMap");

    private final Class<?> type;

    Sequenced(String name) {
        type = ClassUtils.isPresent(name, null) ? ClassUtils.resolveClassName(name, null) : Void.class;
    }

    boolean isInstance(Object collection) {
        return type.isInstance(collection);
    }

    Object call(Object collection, String name, @Nullable Object... arguments) {
        Class<?>[] parameters = new Class<?>[arguments.length];
        Arrays.fill(parameters, Object.class);
        return ReflectionUtils.invokeMethod(ClassUtils.getMethod(type, name, parameters), collection, arguments);
    }
}
