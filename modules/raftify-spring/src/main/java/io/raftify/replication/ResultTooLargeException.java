package io.raftify.replication;

/**
 * The serialized result of a command has more than 1,000,000 bytes. The command has failed as if it had thrown this exception, so an
 * atomic one is rolled back. A retry with the same key gets the same exception.
 */
public final class ResultTooLargeException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public ResultTooLargeException(String message) {
        super(message);
    }
}
