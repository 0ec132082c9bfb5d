package io.raftify.replication.apply;

import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.analysis.InnerCommands;
import io.raftify.replication.codec.CborCommandCodec;
import io.raftify.replication.events.EventQueue;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.timers.TimerAccess;
import io.raftify.replication.timers.TimerChanges;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Buffers what a command emits until it ends. Nested commands share it. Used by the apply thread. */
public final class CommandEffects {

    private final List<Object> events = new ArrayList<>();
    private Consumer<ReplicatedMethod> beforeInnerCommand = inner -> {};

    private record Running(TimerAccess access, ReplicatedMethod command, boolean atomic) {}

    private @Nullable Running running;
    private @Nullable TimerChanges timers;
    private @Nullable InnerCommands innerCommands;
    private @Nullable InnerFailure innerFailure;
    private CborCommandCodec.ResultCheck resultCheck = CborCommandCodec.ResultCheck.EXACT;

    void begin(ReplicatedMethod command, boolean atomic, TimerAccess access) {
        running = new Running(access, command, atomic);
    }

    void beforeInnerCommands(Consumer<ReplicatedMethod> action) {
        beforeInnerCommand = action;
    }

    /** Precedes a command that is called through a proxy. */
    public void innerCommandBegins(ReplicatedMethod inner) {
        beforeInnerCommand.accept(inner);
    }

    /** The outermost command. */
    public ReplicatedMethod command() {
        return Objects.requireNonNull(running).command();
    }

    /** Whether the log entry says that the outermost command is atomic, whatever this build declares. */
    public boolean isAtomic() {
        return Objects.requireNonNull(running).atomic();
    }

    /** From now on, the exception of an inner command can fail the outermost one. */
    void watchInnerCommands(InnerCommands rule) {
        innerCommands = rule;
    }

    /** Notes that a command which was called through a proxy has ended with an exception. */
    public void innerCommandThrew(ReplicatedMethod inner, Throwable thrown) {
        if (innerCommands != null && innerFailure == null) {
            innerFailure = innerCommands
                    .mayHaveLeftChanges(keyOf(command()), keyOf(inner), thrown)
                    .map(reason -> new InnerFailure(command(), inner, thrown, reason))
                    .orElse(null);
        }
    }

    private static InnerCommands.Key keyOf(ReplicatedMethod command) {
        return new InnerCommands.Key(command.beanClass(), command.method());
    }

    /** The first exception of an inner command that the outermost one must not survive; null if there is none. */
    @Nullable InnerFailure innerFailure() {
        return innerFailure;
    }

    TimerChanges timers() {
        if (ReplicatedBean.isLibrary(command().beanClass())) {
            throw new IllegalStateException(
                    "The " + command()
                            + " belongs to a @LibraryBean, which cannot use the application's timers. Keep deadlines in the bean's own state.");
        }
        if (timers == null) {
            timers = Objects.requireNonNull(running).access().newChanges(command());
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

    public List<Object> events() {
        return events;
    }

    CborCommandCodec.ResultCheck resultCheck() {
        return resultCheck;
    }

    void resultCheck(CborCommandCodec.ResultCheck check) {
        resultCheck = check;
    }

    void rollBack() {
        events.clear();
        if (timers != null) {
            timers.rollBack();
        }
    }
}
