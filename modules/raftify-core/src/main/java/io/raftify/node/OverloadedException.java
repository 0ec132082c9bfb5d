package io.raftify.node;

import java.io.IOException;
import java.io.ObjectInputStream;

/**
 * Too many proposals are waiting, or the answer would come too late. Trying again after a pause may help; more load will not.
 *
 * <p>The leader measures a backlog for a second before it refuses, so the first calls of a burst can time out instead. It goes by its
 * present speed, so a JVM that has just started can refuse calls that it would have answered in time.
 *
 * <p>When calls would be late, the senders get equal shares of the capacity. Each member is a sender, and so are all
 * clients together, all timers and all effects. With {@code raftify.proposal.take-turns=false}, the leader keeps the
 * order of arrival instead, so one sender's batch can make all other calls late.
 *
 * <p>Timers, completions of effects and the commands of a {@link io.raftify.annotation.LibraryBean}, such as locks and
 * buckets, are not refused as too late. They wait instead.
 *
 * <p>Each member has one queue, and all clients share another. So one client's flood delays the other clients, and a batch delays the
 * other callers of its member. While a batch waits, calls with a timeout below a second fail on all members.
 */
public final class OverloadedException extends ProposalRejectedException {

    private static final long serialVersionUID = -8171999233101333355L;

    /** Handlers commonly read the first frame, so a trace must not be empty. */
    private static final StackTraceElement[] CONSTANT_TRACE = {
        new StackTraceElement(OverloadedException.class.getName(), "withoutStackTrace", null, -1)
    };

    /** False while the constructor of {@link Throwable} runs, which calls {@link #fillInStackTrace}. */
    private transient boolean constructed;

    public OverloadedException(String message) {
        super(message);
        constructed = true;
        fillInStackTrace();
    }

    private OverloadedException(String message, StackTraceElement[] trace) {
        super(message);
        constructed = true;
        setStackTrace(trace);
    }

    /**
     * For implementations of {@link RaftNode}: creates a refusal whose stack trace is one constant frame. An overloaded member creates thousands
     * a second, mostly on threads that have nothing to do with the caller. You can still set the refusal's cause, and replace its trace.
     *
     * @since 0.1.0
     */
    public static OverloadedException withoutStackTrace(String message) {
        return new OverloadedException(message, CONSTANT_TRACE);
    }

    /**
     * Replaces the stack trace with that of the current thread, also in a refusal from {@link #withoutStackTrace}.
     *
     * @since 0.1.0
     */
    @Override
    public synchronized Throwable fillInStackTrace() {
        return constructed ? super.fillInStackTrace() : this;
    }

    private void readObject(ObjectInputStream stream) throws IOException, ClassNotFoundException {
        stream.defaultReadObject();
        constructed = true;
    }
}
