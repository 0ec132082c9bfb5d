package io.raftify.member.common;

/** A precondition of a repair does not hold. The message is a clause. */
public final class RepairBlockedException extends Exception {

    private static final long serialVersionUID = 1L;

    public RepairBlockedException(String reason) {
        super(reason);
    }

    public RepairBlockedException(String reason, Throwable cause) {
        super(reason, cause);
    }
}
