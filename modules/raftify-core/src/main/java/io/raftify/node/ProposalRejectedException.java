package io.raftify.node;

/**
 * The command was surely not applied and never will be. The caller may propose it again. Subclasses say why.
 */
public class ProposalRejectedException extends RaftException {

    private static final long serialVersionUID = -7302190201593484689L;

    public ProposalRejectedException(String message) {
        super(message);
    }
}
