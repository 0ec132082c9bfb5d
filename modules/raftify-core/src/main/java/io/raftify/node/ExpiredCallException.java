package io.raftify.node;

import org.jspecify.annotations.NullMarked;

/**
 * An attempt of a client's command was rejected, because the cluster could not tell whether an earlier attempt was applied.
 * Clients recognize it by its simple name, and report a rejection or an unknown outcome.
 *
 * @since 0.1.0
 */
@NullMarked
public final class ExpiredCallException extends ProposalRejectedException {

    private static final long serialVersionUID = 1L;

    public ExpiredCallException(String message) {
        super(message);
    }
}
