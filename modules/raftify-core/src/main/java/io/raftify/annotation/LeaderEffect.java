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
 * <p>The leader runs it <b>at least once</b>, outside the log, and never twice at once for the same key; only a former leader that
 * cannot be reached may still be running it. It may do I/O and call commands and queries. After an exception it is retried with a backoff
 * from one second to five minutes, until it returns, is cancelled or reaches {@link #maxAttempts()}.
 *
 * <p>The method must finish its work or throw. It counts as done when it returns, so work that it hands to a thread or an executor is lost
 * if the leader fails.
 *
 * <p>After 100 failures in a row, the receiver is probably down. The task then starts only one attempt every 50 ms,
 * until one succeeds. The leader logs a task's failures at most once in 10 s.
 *
 * <p>A {@code void} {@code @Async} method that an effect calls runs on the effect's own thread. If an {@code @Async} method returns a
 * future, wait for that future.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface LeaderEffect {

    /** The name of the task, unique among commands, timers and effects. It is stored, so it must not change. */
    String value();

    /**
     * An attempt that takes longer is interrupted and counts as failed. It still completes the effect if it then returns without having
     * noticed the interrupt. May contain placeholders.
     *
     * <p>If the method notices the interrupt and returns normally, the effect is retried, because the method may have
     * abandoned its work. That leader then gives the task's retries ten times the timeout.
     *
     * <p>A method that stays blocked keeps its thread, and raises the warning {@code effectsStuck}. The leader does not
     * retry that effect until the method ends.
     */
    String timeout() default "30s";

    /**
     * How many effects of this task run at once, from 1 to 1,000: by default 16, or 1 if the task is ordered or recurring. May contain
     * placeholders.
     *
     * <p>An effect holds its slot until the log has committed its completion. For example, 500 effects a second that each take 150 ms,
     * plus 50 ms for the commit, need 100 slots. Measure under full load, where commits and queries are slow, and leave a margin.
     *
     * @since 0.1.0
     */
    String concurrency() default "";

    /**
     * Whether the effects run one at a time, in the order in which they became due: without a delay, the order of the {@code schedule}
     * calls in the log. An effect that fails holds back the later ones.
     *
     * <p>An effect joins the end of the queue when it is due, and again if its key is scheduled again.
     *
     * <p>An ordered task is slower, because each effect waits until the log records its predecessor as done.
     *
     * @since 0.1.0
     */
    boolean ordered() default false;

    /**
     * After this many failed attempts, an effect becomes a dead letter, which waits for an operator. By default there is no limit.
     * May contain placeholders.
     *
     * @since 0.1.0
     */
    String maxAttempts() default "";

    /**
     * Makes the task recurring, with a cron expression in the syntax of Spring's {@code @Scheduled}; {@code "-"} turns it off. The key of
     * each run is its scheduled time, such as {@code 2030-01-01T02:00:00Z}, and the method may omit that parameter.
     * May contain placeholders.
     *
     * <p>To remove a recurring effect that no command schedules, delete its method. The effect stops recurring, and its failed runs
     * are deleted. A rollback to a build without the method does the same.
     *
     * @since 0.1.0
     */
    String cron() default "";

    /**
     * The time zone of {@link #cron()}. May contain placeholders.
     *
     * @since 0.1.0
     */
    String zone() default "UTC";

    /**
     * Like {@link #cron()}, with a period such as {@code "5m"}. The first run is at once. May contain placeholders.
     *
     * @since 0.1.0
     */
    String fixedRate() default "";

    /**
     * Whether every missed run of a recurring task is made up for, oldest first. By default, only the latest is.
     *
     * <p>A failed run is retried until the next run replaces it. With this attribute, no run replaces it, and later
     * runs start too.
     *
     * @since 0.1.0
     */
    boolean catchUp() default false;

    /**
     * While the task has this many rows, the commands that add to it are rejected with an {@code OverloadedException} before they run. May
     * contain placeholders.
     *
     * @since 0.1.0
     */
    String maxPending() default "20000000";
}
