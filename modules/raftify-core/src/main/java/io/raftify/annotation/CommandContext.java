package io.raftify.annotation;

import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;

/**
 * What a command may know of its surroundings and be the same on every member. Declare it as a parameter of the command's
 * method, anywhere among the others; callers pass {@code null}, it is never part of the command.
 *
 * <p>Valid while the command runs, on its thread.
 */
public interface CommandContext {

    /**
     * Cluster time when the leader appended the command: the same on every member, and never before the time of an earlier
     * command. Wrong clocks on a minority of the voters do not affect it. Queries read it from the {@code ClusterClock} bean.
     */
    Instant time();

    /**
     * Random numbers that are the same on every member and cannot be guessed from outside: their seed was drawn when the
     * command was proposed. Each call has its own 128-bit seed, which is derived from {@code SecureRandom} and stored in the log. The
     * values come from SHA-256, so one of them does not reveal another.
     */
    Random random();

    /**
     * A new random UUID, the same on every member.
     *
     * <p>If an entity has an initializer such as {@code UUID id = UUID.randomUUID()}, move it into the no-argument constructor. Let
     * commands call a constructor that takes the id. Do not add such a field to a class that is already deployed, because older data
     * and older calls have no value to overwrite it.
     */
    UUID uuid();

    /** The index of the command in the log. */
    long index();

    /** The term of the leader that appended the command. */
    long term();

    /** Names this call among all calls; the same when the library sends it again. */
    String commandId();

    /** The node id of the member on which the command was called. */
    String proposer();

    /**
     * Publishes an event to the application's listeners on every member: after this command, in log order, on a separate thread, and
     * never on replay. A member that misses events publishes a {@code Resync} instead. Like a state change, the event survives an
     * exception unless the command is atomic.
     *
     * <p>For clients, the event is serialized with the built-in codec, and a client creates only classes that one of
     * its listeners accepts. A listener that a client adds at run time takes effect within a second.
     *
     * <p>If a listener throws, the member logs the exception, and the other listeners still run.
     *
     * @param event any object; the mutable state that it references is copied when the command ends
     */
    void publish(Object event);

    /**
     * Schedules a {@link ReplicatedTimer} or {@link LeaderEffect}, replacing a pending one with the same task and key. Like a state
     * change, this survives an exception unless the command is atomic.
     *
     * @param task the name that the handler declares
     * @param key passed to the handler; at most 256 bytes in UTF-8
     * @param delay from {@link #time()}, rounded up to milliseconds; zero to 1,000 years. For a point in time, use {@link #scheduleAt}
     * @throws IllegalArgumentException if the task has no handler, or the key or delay is out of bounds
     * @throws IllegalStateException if this command has changed 200,000 timers and effects
     */
    void schedule(String task, String key, Duration delay);

    /**
     * Like {@link #schedule}, for a point in cluster time. A time in the past means now.
     *
     * @since 0.1.0
     */
    default void scheduleAt(String task, String key, Instant time) {
        Instant now = time();
        schedule(
                task,
                key,
                now.isBefore(Objects.requireNonNull(time, "The time must not be null."))
                        ? Duration.between(now, time)
                        : Duration.ZERO);
    }

    /**
     * Cancels a timer, effect or dead letter. A cancelled timer never fires; a due effect may already be running.
     *
     * @return whether it was pending
     * @throws IllegalArgumentException if the task has no handler
     */
    boolean cancel(String task, String key);
}
