package io.raftify.node;

/**
 * The command was not applied: its {@link io.raftify.annotation.IdempotencyKey} was used before, with other arguments. The
 * caller has mixed two things up; a new key is needed for what is really another call.
 */
public class IdempotencyKeyReusedException extends ProposalRejectedException {

    public IdempotencyKeyReusedException(String message) {
        super(message);
    }
}
