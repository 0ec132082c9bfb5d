package io.raftify.client;

/** A call ended without a result; {@link #fate()} says what that means. */
public final class CallFailedException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** What became of a call. */
    public enum Fate {
        /** The method threw; the message begins with the exception's class. Or a change was refused. */
        THROWN,
        /** Surely nothing was done. */
        NOT_DONE,
        /** It may have been done, or may be yet. The same call with the same key tells. */
        UNKNOWN
    }

    private final Fate fate;

    CallFailedException(Fate fate, String message, Throwable cause) {
        super(message, cause);
        this.fate = fate;
    }

    public Fate fate() {
        return fate;
    }
}
