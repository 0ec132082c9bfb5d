package io.raftify.replication.timers;

import io.raftify.node.CommittedCommand;
import io.raftify.replication.support.MemberBreakdownError;
import io.raftify.replication.upgrade.AppliedCommands;
import io.raftify.replication.upgrade.AppliedCommands.Applied;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Validates and buffers the {@code schedule} and {@code cancel} calls of one command, so that a rollback needs no copy of the table. */
public final class TimerChanges {

    private static final int MAX_KEY_BYTES = 256;
    private static final Duration MAX_DELAY = Duration.ofDays(365_250);

    private final TaskHandlers tasks;
    private final AppliedCommands appliedCommands;
    private final Predicate<String> announcedByPeer;
    private final TimerTable table;

    /** An empty value is a cancellation. */
    private final Map<TimerRow.Name, Optional<TimerRow>> changes = new LinkedHashMap<>();

    private int growth;
    private @Nullable String missingHere;

    TimerChanges(TaskHandlers tasks, AppliedCommands appliedCommands, Predicate<String> announcedByPeer) {
        this.tasks = tasks;
        this.appliedCommands = appliedCommands;
        this.announcedByPeer = announcedByPeer;
        this.table = tasks.table();
    }

    public void schedule(String task, String key, Duration delay, CommittedCommand command) {
        TimerRow.Name name = name(task, key);
        if (key.length() > MAX_KEY_BYTES || key.getBytes(StandardCharsets.UTF_8).length > MAX_KEY_BYTES) {
            throw new IllegalArgumentException("Cannot schedule '" + task + "': the key is longer than " + MAX_KEY_BYTES
                    + " bytes. Keep the data in the bean, and use its id as the key.");
        }
        if (Objects.requireNonNull(delay, "The delay must not be null.").isNegative()
                || delay.compareTo(MAX_DELAY) > 0) {
            throw new IllegalArgumentException("Cannot schedule '" + task + "' with a delay of " + delay
                    + ". Use a delay from zero to 1,000 years.");
        }
        if (!isPending(name)) {
            if (table.size() + growth >= TimerTable.CAPACITY) {
                throw new IllegalStateException(
                        "Cannot schedule '" + task + "': the limit of " + TimerTable.CAPACITY
                                + " pending timers and effects is reached. Run 'raftify timers' to see them, and retry when some have finished or were cancelled.");
            }
            growth++;
        }
        long roundedUp = delay.plusMillis(1).minusNanos(1).toMillis();
        changes.put(name, Optional.of(new TimerRow(task, key, command.time() + roundedUp, command.index())));
    }

    public boolean cancel(String task, String key) {
        TimerRow.Name name = name(task, key);
        if (!isPending(name)) {
            return false;
        }
        growth--;
        changes.put(name, Optional.empty());
        return true;
    }

    private TimerRow.Name name(String task, String key) {
        if (!tasks.has(Objects.requireNonNull(task, "The task must not be null."))) {
            if (announcedByPeer.test(TaskHandlers.announcedName(task))) {
                missingHere = task;
            }
            throw new IllegalArgumentException("No bean has a @ReplicatedTimer or @LeaderEffect named '" + task
                    + "'. Correct the name, or add the handler's bean. Known tasks: "
                    + tasks.names());
        }
        return new TimerRow.Name(task, Objects.requireNonNull(key, "The key must not be null."));
    }

    private boolean isPending(TimerRow.Name name) {
        Optional<TimerRow> changed = changes.get(name);
        return changed != null ? changed.isPresent() : table.get(name) != null;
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
        changes.forEach((name, change) -> change.ifPresentOrElse(this::put, () -> table.remove(name)));
    }

    private void put(TimerRow row) {
        // A version without this handler, or without timers, must park instead of dropping the row from a snapshot.
        appliedCommands.add(Applied.task(row.task()), row.index());
        table.put(row);
    }
}
