package io.raftify.replication;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Buffers what a command emits until it ends. Nested commands share it. Used by the apply thread. */
final class CommandEffects {

    private final List<Object> events = new ArrayList<>();

    private record Running(ReplicatedBeans beans, ReplicatedMethod command) {}

    private @Nullable Running running;
    private @Nullable TimerChanges timers;
    private String resultProblem = "";

    /**
     * Starts a command. The entry of a timer consumes its row.
     *
     * @return false for a timer that has fired, was cancelled or is not due, whatever its proposer believed
     */
    boolean begin(ReplicatedBeans beans, CommandApplication.Prepared command, AppliedContext context) {
        running = new Running(beans, command.method());
        String task = command.method().command();
        if (beans.tasks().timer(task) == null) {
            return true;
        }
        TimerTable table = beans.tasks().table();
        TimerRow row = command.arguments()[0] instanceof String key ? table.get(new TimerRow.Name(task, key)) : null;
        if (row == null || row.due() > context.time().toEpochMilli()) {
            return false;
        }
        table.remove(row.name());
        return true;
    }

    /** The outermost command. */
    ReplicatedMethod command() {
        return Objects.requireNonNull(running).command();
    }

    TimerChanges timers() {
        if (CallRules.isLibrary(command().beanClass())) {
            throw new IllegalStateException(
                    "The " + command()
                            + " belongs to a @LibraryBean, which cannot use the application's timers. Keep deadlines in the bean's own state.");
        }
        if (timers == null) {
            timers = new TimerChanges(Objects.requireNonNull(running).beans());
        }
        return timers;
    }

    void commit() {
        if (timers != null) {
            timers.commit();
        }
    }

    void publish(Object event) {
        Objects.requireNonNull(event, "The event must not be null.");
        // One more than the queue holds is enough to overflow it.
        if (events.size() <= EventQueue.CAPACITY) {
            events.add(event);
        }
    }

    List<Object> events() {
        return events;
    }

    /** Why the result would reach its caller as another value; empty if it would not. */
    String resultProblem() {
        return resultProblem;
    }

    void resultProblem(String problem) {
        resultProblem = problem;
    }

    void rollBack() {
        events.clear();
        if (timers != null) {
            timers.rollBack();
        }
    }
}
