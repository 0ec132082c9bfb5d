package io.raftify.annotation;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks the handler of a durable timer that a command sets with {@link CommandContext#schedule}. It belongs to a replicated bean, returns
 * {@code void}, and takes the timer's key as a {@code String} and optionally a {@link CommandContext}.
 *
 * <p>The handler is a command that the leader proposes: it runs on every member and must be deterministic. Each timer fires exactly once and
 * never early, but it can be late. An exception consumes the timer and is logged. Only other commands may call the method directly.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@ReplicatedCommand("") // The attributes below take the place of this annotation's.
public @interface ReplicatedTimer {

    /** The name of the task, unique among commands, timers and effects. It is stored, so it must not change. */
    String value();

    /** See {@link ReplicatedCommand#version()}. */
    int version() default 1;

    /** See {@link ReplicatedCommand#atomic()}. A rollback does not restore the timer that fired. */
    boolean atomic() default false;
}
