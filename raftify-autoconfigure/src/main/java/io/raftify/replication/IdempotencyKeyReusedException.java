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

    private IdempotencyKeyReusedException(String message) {
        super(message);
    }

    /** Converts the superclass to this type, and returns any other exception unchanged. */
    static RuntimeException adapt(RuntimeException failure) {
        return failure instanceof io.raftify.node.IdempotencyKeyReusedException
                ? new IdempotencyKeyReusedException(String.valueOf(failure.getMessage()))
                : failure;
    }
}
