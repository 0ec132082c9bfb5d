package io.raftify.replication.isolation;

/** An object can reach mutable state and has no exact copy. The message is a clause that names the class and the fix. */
final class NotCopyableException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    NotCopyableException(String reason) {
        super(reason, null, false, false);
    }
}
