package io.raftify.replication;

/**
 * The outcome of a command that did not return and was given up before the data was migrated.
 *
 * @deprecated members no longer give up commands; the caller of one that does not return gets an {@link
 *     io.raftify.node.OutcomeUnknownException}
 */
@Deprecated
public final class CommandGivenUpException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public CommandGivenUpException(String message) {
        super(message);
    }
}
