package io.raftify.replication.undo;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a hook of a {@link Watcher}, which runs before the collection's methods that have one of these names and the hook's parameters.
 * If the hook has a result, that takes the place of the last argument. The facade hands out the element, entry or view that the
 * collection's method returns.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@interface Precedes {

    String[] value();
}
