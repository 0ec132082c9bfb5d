package io.raftify.replication.timers;

import io.raftify.node.CommittedCommand;
import io.raftify.replication.support.MemberBreakdownError;
import io.raftify.replication.upgrade.AppliedCommands.Applied;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Validates and buffers the {@code schedule} and {@code cancel} calls of one command, so that a rollback needs no copy of the table. The
 * limits and messages are part of the log format.
 */
public final class TimerChanges {

    /** Begins the message for an unknown task. */
    public static final String NO_HANDLER = "No bean has a @ReplicatedTimer or @LeaderEffect named '";

    private static final int MAX_KEY_BYTES = 256;
    private static final Duration MAX_DELAY = Duration.ofDays(365_250);

    /** Changes stay in the heap until the command has ended. */
    private static final int MAX_CHANGES = 200_000;

    private final TimerAccess access;
    private final TaskHandlers tasks;
    private final TimerTable table;
    private final String outermost;

    /** The due times, in the order of the calls. An empty value is a cancellation. */
    private final Map<TimerRow.Name, OptionalLong> changes = new LinkedHashMap<>();

    private int growth;
    private long count;
    private @Nullable String missingHere;
    private @Nullable LogEntry entry;

    TimerChanges(TimerAccess access, String outermost) {
        this.access = access;
        this.tasks = access.tasks();
        this.table = tasks.table();
        this.outermost = outermost;
    }

    /** Whether a row can have this key. */
    static boolean fits(String key) {
        return key.length() <= MAX_KEY_BYTES && key.getBytes(StandardCharsets.UTF_8).length <= MAX_KEY_BYTES;
    }

    public void schedule(String task, String key, Duration delay, CommittedCommand command) {
        TimerRow.Name name = name(task, key);
        if (!fits(key)) {
            throw new IllegalArgumentException("Cannot schedule '" + task + "': the key is longer than " + MAX_KEY_BYTES
                    + " bytes. Keep the data in the bean, and use its id as the key.");
        }
        long millis = toMillis(task, Objects.requireNonNull(delay, "The delay must not be null."));
        if (!table.isOnDisk() && !isPending(name)) {
            if (table.size() + growth >= TimerTable.HEAP_CAPACITY) {
                throw new IllegalStateException(
                        "Cannot schedule '" + task + "': the limit of " + TimerTable.HEAP_CAPACITY
                                + " pending timers and effects is reached. Run 'raftify timers' to see them, and retry when some have finished or were cancelled.");
            }
            growth++;
        }
        entry = LogEntry.of(command);
        add(name, OptionalLong.of(command.time() + millis));
    }

    private long toMillis(String task, Duration delay) {
        // A timer that fires late computes a negative delay for its next run, and has no caller that could handle an
        // exception.
        if (delay.isNegative() && table.isOnDisk() && tasks.timer(outermost) != null) {
            return 0;
        }
        if (delay.isNegative() || delay.compareTo(MAX_DELAY) > 0) {
            throw new IllegalArgumentException("Cannot schedule '" + task + "' with a delay of " + delay
                    + ". Use a delay from zero to 1,000 years.");
        }
        return delay.plusMillis(1).minusNanos(1).toMillis();
    }

    public boolean cancel(String task, String key) {
        TimerRow.Name name = name(task, key);
        if (!isPending(name)) {
            return false;
        }
        add(name, OptionalLong.empty());
        growth--;
        return true;
    }

    private void add(TimerRow.Name name, OptionalLong due) {
        if (changes.remove(name) == null && changes.size() >= MAX_CHANGES && table.isOnDisk()) {
            throw new IllegalStateException("Cannot schedule or cancel '" + name.task() + "': a command may change "
                    + MAX_CHANGES + " timers and effects. Split the work into several commands.");
        }
        changes.put(name, due);
        count++;
    }

    /** The number of schedules and cancellations so far. */
    public long count() {
        return count;
    }

    private TimerRow.Name name(String task, String key) {
        if (!tasks.has(Objects.requireNonNull(task, "The task must not be null."))) {
            if (access.announcedByPeer().test(TaskHandlers.announcedName(task))) {
                missingHere = task;
            }
            throw new IllegalArgumentException(NO_HANDLER + task
                    + "'. Correct the name, or add the handler's bean. Known tasks: "
                    + tasks.names());
        }
        return new TimerRow.Name(task, Objects.requireNonNull(key, "The key must not be null."));
    }

    private boolean isPending(TimerRow.Name name) {
        OptionalLong changed = changes.get(name);
        return changed != null
                ? changed.isPresent()
                : StorageFailure.stopsMember(() -> table.get(name.task(), name.key()) != null);
    }

    public void rollBack() {
        changes.clear();
        growth = 0;
    }

    /** Applies the changes under the state lock. An exception stops the member. */
    public void commit() {
        if (missingHere != null) {
            throw new MemberBreakdownError(
                    "a command uses the task '" + missingHere
                            + "', whose handler another member has and this one lacks. Deploy the handler's bean on every member",
                    new Error());
        }
        changes.forEach((name, change) ->
                change.ifPresentOrElse(due -> put(name, due), () -> table.remove(name.task(), name.key())));
    }

    private void put(TimerRow.Name name, long due) {
        LogEntry scheduling = Objects.requireNonNull(entry);
        // A version without this handler, or without timers, must park instead of dropping the row from a snapshot.
        access.appliedCommands().add(Applied.task(name.task()), scheduling.index());
        if (table.schedule(TimerRow.of(name.task(), name.key(), due, scheduling.index()), scheduling)) {
            tasks.limits().grew(name.task(), outermost);
        }
    }
}
