package io.raftify.node;

/**
 * Anything the member reports to a caller.
 *
 * <p>Later releases cannot read such an exception that preview 9 has written to an {@code ObjectOutputStream}. Resolve it with preview
 * 9, or store its {@code commandId()}.
 */
public abstract class RaftException extends RuntimeException {

    private static final long serialVersionUID = -4686655099682687574L;

    protected RaftException(String message) {
        super(message);
    }

    protected RaftException(String message, Throwable cause) {
        super(message, cause);
    }
}
