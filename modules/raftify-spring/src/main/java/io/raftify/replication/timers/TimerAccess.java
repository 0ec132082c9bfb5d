package io.raftify.replication.timers;

import io.raftify.annotation.CommandContext;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.upgrade.AppliedCommands;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The access of a running command to the timer table. Used by the apply thread.
 *
 * @param announcedByPeer whether another member has announced a task, by its announced name
 */
public record TimerAccess(TaskHandlers tasks, AppliedCommands appliedCommands, Predicate<String> announcedByPeer) {

    /**
     * Consumes the row of a timer's entry. Other commands are not affected.
     *
     * @return false for a timer that has fired, was cancelled or is not due, whatever its proposer believed
     */
    public boolean admit(ReplicatedMethod command, @Nullable Object[] arguments, CommandContext context) {
        String task = command.command();
        if (tasks.timer(task) == null) {
            return true;
        }
        TimerRow row = rowOf(task, arguments);
        if (row == null || row.due() > context.time().toEpochMilli()) {
            return false;
        }
        tasks.table().replace(row, null);
        return true;
    }

    /** The entry of a recurring timer whose method takes no key stands for the task's first row. */
    private @Nullable TimerRow rowOf(String task, @Nullable Object[] arguments) {
        if (arguments.length == 0) {
            return tasks.table().head(task);
        }
        return arguments[0] instanceof String key ? tasks.table().get(task, key) : null;
    }

    /** Starts the changes of an outermost command. */
    public TimerChanges newChanges(ReplicatedMethod command) {
        return new TimerChanges(this, command.command());
    }
}
