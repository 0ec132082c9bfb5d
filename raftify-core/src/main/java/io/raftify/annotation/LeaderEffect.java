package io.raftify.annotation;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks work outside the cluster that a command requests with {@link CommandContext#schedule}. The method belongs to a singleton bean that
 * every member has, returns {@code void}, and takes the key as a {@code String} and optionally an {@link Attempt}.
 *
 * <p>The leader runs it <b>at least once</b>, outside the log, possibly at the same time as a former leader. It may do I/O and call commands
 * and queries. After an exception it is retried with a backoff from one second to five minutes, until it returns or is cancelled.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface LeaderEffect {

    /** The name of the task, unique among commands, timers and effects. It is stored, so it must not change. */
    String value();

    /** An attempt that takes longer is interrupted and counts as failed. May contain placeholders. */
    String timeout() default "30s";
}
