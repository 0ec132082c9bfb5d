package io.raftify.replication.outcome;

/** The outcome of a command whose result its codec cannot serialize. */
public final class UnencodableResultException extends Exception {

    /** Outcomes store this name, and members of different versions must store the same one. */
    static final String STORED_NAME = "io.raftify.replication.CommandApplication$UnencodableResultException";

    private static final long serialVersionUID = 1L;

    public UnencodableResultException(String message) {
        super(message);
    }
}
