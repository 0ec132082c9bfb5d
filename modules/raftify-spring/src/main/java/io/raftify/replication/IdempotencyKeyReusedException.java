package io.raftify.replication;

/**
 * The former name of its superclass. Replicated beans throw this subclass, so that handlers of either type catch
 * it.
 *
 * @deprecated catch {@link io.raftify.node.IdempotencyKeyReusedException}
 */
@Deprecated
public final class IdempotencyKeyReusedException extends io.raftify.node.IdempotencyKeyReusedException {

    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @since 0.1.0
     */
    public IdempotencyKeyReusedException(String message) {
        super(message);
    }
}
