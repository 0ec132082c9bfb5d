package io.raftify.replication.bytecode;

import org.jspecify.annotations.NullMarked;

/** The code that a method runs, or the objects that it uses, cannot be determined. The message is a clause that says why. */
@NullMarked
public final class UnknownReachException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public UnknownReachException(String reason) {
        super(reason);
    }
}
