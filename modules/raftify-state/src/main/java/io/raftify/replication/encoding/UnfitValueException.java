package io.raftify.replication.encoding;

/** A value has no form in which it could be written and read back as it is. The message speaks of classes, never of values. */
public final class UnfitValueException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public UnfitValueException(String problem) {
        super(problem);
    }
}
