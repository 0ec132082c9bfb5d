package io.raftify.replication.isolation;

import io.raftify.replication.encoding.containers.Contents;
import io.raftify.replication.encoding.containers.Tracked;
import io.raftify.replication.types.ClassModel;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes resources, and the objects through which threads communicate, such as an emitter or a blocking queue. A copy of one
 * would never see what the other thread sends.
 */
final class Handles {

    /** An entity in a list in a map, for example. Deeper parts of a handle belong to its library. */
    private static final int MAX_DEPTH = 3;

    private Handles() {}

    static boolean isHandle(Class<?> type) {
        if (AutoCloseable.class.isAssignableFrom(type) || BlockingQueue.class.isAssignableFrom(type)) {
            return true;
        }
        if (Nodes.isContainer(type)) {
            return false;
        }
        return ClassModel.of(type).instanceFields().stream()
                .anyMatch(field -> !ClassModel.isJdk(field.getDeclaringClass()) && synchronizes(field));
    }

    /** A volatile field that is also transient, or holds text, only caches a value. */
    private static boolean synchronizes(Field field) {
        int modifiers = field.getModifiers();
        return (Modifier.isVolatile(modifiers) && !Modifier.isTransient(modifiers) && field.getType() != String.class)
                || Lock.class.isAssignableFrom(field.getType())
                || ReadWriteLock.class.isAssignableFrom(field.getType());
    }

    /** Whether one of a handle's parts is an entity of the state, or a collection of them. */
    static boolean holds(@Nullable Object[] parts, Predicate<Object> entity) {
        return holds(parts, entity, MAX_DEPTH);
    }

    private static boolean holds(@Nullable Object[] parts, Predicate<Object> entity, int depth) {
        for (Object part : parts) {
            if (part != null && (entity.test(part) || (depth > 1 && holds(contentsOf(part), entity, depth - 1)))) {
                return true;
            }
        }
        return false;
    }

    private static @Nullable Object[] contentsOf(Object part) {
        if (part instanceof Optional<?> optional) {
            return optional.stream().toArray();
        } else if (part instanceof Object[] array) {
            return array;
        }
        return ClassModel.isJdk(Tracked.target(part).getClass()) && Nodes.isContainer(part.getClass())
                ? Contents.of(part)
                : Node.NO_PARTS;
    }
}
