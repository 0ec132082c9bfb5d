package io.raftify.replication.timers;

import io.raftify.annotation.CommandContext;
import io.raftify.internal.FormatFeature;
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

    /** An entry that runs. */
    @FunctionalInterface
    public interface Admitted {

        /** Call it when the method has thrown, after its changes to timers were committed or rolled back. */
        void threw(String exceptionClass);
    }

    private static final Admitted KEEPS_NO_FAILURE = exceptionClass -> {};

    /**
     * Consumes the row of a timer's entry. Other commands are not affected.
     *
     * @return null for a timer that has fired or failed, was cancelled or is not due, whatever its proposer believed
     */
    public @Nullable Admitted admit(
            ReplicatedMethod command, @Nullable Object[] arguments, CommandContext context, int formatLevel) {
        String task = command.command();
        if (tasks.timer(task) == null) {
            return KEEPS_NO_FAILURE;
        }
        boolean deadLetters = FormatFeature.DEAD_LETTERS_OF_TIMERS.isOn(formatLevel);
        TimerRow row = rowOf(task, arguments);
        if (row == null
                || row.due() > context.time().toEpochMilli()
                || (deadLetters && row.state().getDead())) {
            return null;
        }
        tasks.table().replace(row, null);
        return deadLetters ? exceptionClass -> tasks.table().addDeadLetter(row, exceptionClass) : KEEPS_NO_FAILURE;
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
