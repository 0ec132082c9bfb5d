package io.raftify.node;

/** Too many proposals are waiting, or the answer would come too late. Trying again after a pause may help; more load will not. */
public final class OverloadedException extends ProposalRejectedException {

    private static final long serialVersionUID = -8171999233101333355L;

    public OverloadedException(String message) {
        super(message);
    }

    private OverloadedException(String message, boolean withStackTrace) {
        super(message, withStackTrace);
    }

    /**
     * For implementations of {@link RaftNode}: creates a refusal without a stack trace. An overloaded member creates thousands a second, mostly
     * on threads that have nothing to do with the caller.
     *
     * @since 0.1.0
     */
    public static OverloadedException withoutStackTrace(String message) {
        return new OverloadedException(message, false);
    }
}
