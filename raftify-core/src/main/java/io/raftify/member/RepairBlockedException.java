package io.raftify.member;

/** A precondition of a repair does not hold. The message is a clause. */
final class RepairBlockedException extends Exception {

    private static final long serialVersionUID = 1L;

    RepairBlockedException(String reason) {
        super(reason);
    }

    RepairBlockedException(String reason, Throwable cause) {
        super(reason, cause);
    }
}
