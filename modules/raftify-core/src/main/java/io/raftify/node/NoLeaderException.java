package io.raftify.node;

/** No leader was found before the deadline, most likely because no quorum is reachable. Trying again later may help. */
public final class NoLeaderException extends ProposalRejectedException {

    private static final long serialVersionUID = -9976449224042165L;

    public NoLeaderException(String message) {
        super(message);
    }
}
