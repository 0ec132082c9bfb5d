package io.raftify.node;

import java.io.IOException;
import java.io.ObjectInputStream;

/** Too many proposals are waiting, or the answer would come too late. Trying again after a pause may help; more load will not. */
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
