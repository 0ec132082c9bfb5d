package io.raftify.replication.stored;

import io.raftify.replication.stored.keys.UnfitTypeException;

/** A field cannot be a stored map. The message is a clause. Outcomes can store the name of this class, so it must not move. */
public final class UnfitMapException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final String fix;

    public UnfitMapException(String problem, String fix) {
        super(problem);
        this.fix = fix;
    }

    static UnfitMapException of(UnfitTypeException unfit) {
        return new UnfitMapException(String.valueOf(unfit.getMessage()), unfit.fix());
    }

    public String fix() {
        return fix;
    }
}
