package io.raftify.node;

/** The encoded command is larger than the limit. Trying again will not help. */
public final class ProposalTooLargeException extends ProposalRejectedException {

    private static final long serialVersionUID = -6546835027349127567L;

    public ProposalTooLargeException(String message) {
        super(message);
    }
}
