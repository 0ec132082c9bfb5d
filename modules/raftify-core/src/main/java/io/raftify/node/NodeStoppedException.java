package io.raftify.node;

/** This member is not started, is closing, or stopped taking part after a failure. Another member may serve. */
public final class NodeStoppedException extends ProposalRejectedException {

    private static final long serialVersionUID = -5842509103341683887L;

    public NodeStoppedException(String message) {
        super(message);
    }
}
