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
        TimerTable table = tasks.table();
        TimerRow row = arguments[0] instanceof String key ? table.get(new TimerRow.Name(task, key)) : null;
        if (row == null || row.due() > context.time().toEpochMilli()) {
            return false;
        }
        table.remove(row.name());
        return true;
    }

    public TimerChanges newChanges() {
        return new TimerChanges(tasks, appliedCommands, announcedByPeer);
    }
}
