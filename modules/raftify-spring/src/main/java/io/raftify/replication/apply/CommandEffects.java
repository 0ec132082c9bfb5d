package io.raftify.replication.apply;

import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.codec.CborCommandCodec;
import io.raftify.replication.events.EventQueue;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.timers.TimerAccess;
import io.raftify.replication.timers.TimerChanges;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Buffers what a command emits until it ends. Nested commands share it. Used by the apply thread. */
public final class CommandEffects {

    /**
     * The method of an inner command.
     *
     * @since 0.1.0
     */
    @FunctionalInterface
    public interface InnerBody {
        @Nullable Object run() throws Throwable;
    }

    private final List<Object> events = new ArrayList<>();

    private record Running(TimerAccess access, ReplicatedMethod command, boolean atomic, int formatLevel) {}

    private @Nullable Running running;
    private @Nullable TimerChanges timers;
    private @Nullable InnerCalls innerCalls;
    private CborCommandCodec.ResultCheck resultCheck = CborCommandCodec.ResultCheck.EXACT;

    void begin(ReplicatedMethod command, boolean atomic, int formatLevel, TimerAccess access) {
        running = new Running(access, command, atomic, formatLevel);
    }

    /** The outermost command. */
    public ReplicatedMethod command() {
        return Objects.requireNonNull(running).command();
    }

    /** Whether the log entry says that the outermost command is atomic, whatever this build declares. */
    public boolean isAtomic() {
        return Objects.requireNonNull(running).atomic();
    }

    /** The format level of the log entry. */
    public int formatLevel() {
        return Objects.requireNonNull(running).formatLevel();
    }

    /** From now on, the exception of an inner command can fail the outermost one. */
    void watch(InnerCalls calls) {
        innerCalls = calls;
    }

    /** Runs a command that is called through a proxy. */
    public @Nullable Object runInner(ReplicatedMethod inner, @Nullable Object[] arguments, InnerBody body)
            throws Throwable {
        return innerCalls != null ? innerCalls.run(inner, arguments, body) : body.run();
    }

    /** See {@link InnerCalls#failure()}. */
    @Nullable InnerFailure innerFailure() {
        return innerCalls != null ? innerCalls.failure() : null;
    }

    /** The number of events and of changes to timers so far. */
    long count() {
        return events.size() + (timers != null ? timers.count() : 0);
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
