package io.raftify.replication.stored.keys;

/** A type cannot be a key, a value or an index of a stored map. The message is a clause. Never reaches the application. */
public final class UnfitTypeException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final String fix;

    public UnfitTypeException(String problem, String fix) {
        super(problem);
        this.fix = fix;
    }

    public String fix() {
        return fix;
    }
}
