package io.raftify.replication;

/** Internal: nothing throws this class, but stored outcomes may hold its name. Applications catch the superclass. */
final class IdempotencyKeyReusedException extends io.raftify.node.IdempotencyKeyReusedException {

    private static final long serialVersionUID = 1L;

    IdempotencyKeyReusedException(String message) {
        super(message);
    }
}
