package io.raftify.replication;

/**
 * What a command's method returned has more than 1,000,000 bytes when it is written. An outcome like every exception that
 * a command throws: the command was applied, and calling it again will not help.
 */
public final class ResultTooLargeException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public ResultTooLargeException(String message) {
        super(message);
    }
}
