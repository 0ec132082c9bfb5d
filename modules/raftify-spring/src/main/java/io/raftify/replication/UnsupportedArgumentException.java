package io.raftify.replication;

import io.raftify.node.ProposalRejectedException;

/**
 * The command was not applied: one of its arguments cannot be written and read back, or is beyond the documented bounds. The
 * message names it. Trying again with the same arguments will not help.
 */
public final class UnsupportedArgumentException extends ProposalRejectedException {

    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception with the message of its cause.
     *
     * @since 0.1.0
     */
    public UnsupportedArgumentException(IllegalArgumentException why) {
        super(String.valueOf(why.getMessage()));
        initCause(why);
    }
}
