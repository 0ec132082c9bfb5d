package io.raftify.replication.stored;

/** A field cannot be a stored map. The message is a clause. */
public final class UnfitMapException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final String fix;

    public UnfitMapException(String problem, String fix) {
        super(problem);
        this.fix = fix;
    }

    public String fix() {
        return fix;
    }
}
