package io.raftify.node;

/**
 * This call did not run, because its {@link io.raftify.annotation.IdempotencyKey} already has an outcome from a call with other
 * arguments. That call may have taken effect, or may have been refused. Send the original arguments to get its outcome. Another key
 * could run the operation twice, so use one only for a different operation.
 */
public class IdempotencyKeyReusedException extends ProposalRejectedException {

    private static final long serialVersionUID = 7216020621506727365L;

    public IdempotencyKeyReusedException(String message) {
        super(message);
    }
}
