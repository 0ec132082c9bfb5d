package io.raftify.replication;

/** The outcome of a command that preview 1 gave up. Internal: only migrated data holds it, under this class name. */
final class CommandGivenUpException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    CommandGivenUpException(String message) {
        super(message);
    }
}
