package io.raftify.node;

/** Anything the member reports to a caller. */
public abstract class RaftException extends RuntimeException {

    private static final long serialVersionUID = -4686655099682687574L;

    protected RaftException(String message) {
        super(message);
    }

    protected RaftException(String message, Throwable cause) {
        super(message, cause);
    }
}
