package io.raftify.replication.encoding.containers;

import org.jspecify.annotations.Nullable;

/**
 * A facade, which stands in for a collection of the JDK or for a view of one, and records the changes of a command. Code that depends on
 * the class or the identity of a collection must use its {@link #target}.
 *
 * @since 0.1.0
 */
public interface Tracked {

    /** The object that receives each call. */
    Object raftifyTarget();

    /** Returns the collection behind a facade, and any other value as it is. */
    static Object target(Object value) {
        return value instanceof Tracked facade ? facade.raftifyTarget() : value;
    }

    /** Like {@link #target}, and passes null on. */
    static @Nullable Object targetOrNull(@Nullable Object value) {
        return value == null ? null : target(value);
    }
}
