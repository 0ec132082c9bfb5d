package io.raftify.replication;

import io.raftify.node.ProposalRejectedException;
import java.util.List;

/**
 * The command was held back before it came into the log, since the deciding build of the application cannot apply it, or
 * a member would park at it. It is accepted once the deployment has come far enough. Also thrown while a command is disabled because it
 * made members diverge.
 */
public final class UnsupportedCommandException extends ProposalRejectedException {

    private static final long serialVersionUID = 1L;

    private final String command;
    private final int version;
    private final List<String> lacking;
    private final List<String> unheard;

    /**
     * Creates the exception; the accessors describe the parameters.
     *
     * @since 0.1.0
     */
    public UnsupportedCommandException(
            String command, int version, String message, List<String> lacking, List<String> unheard) {
        super(message);
        this.command = command;
        this.version = version;
        this.lacking = List.copyOf(lacking);
        this.unheard = List.copyOf(unheard);
    }

    /** The command's name. */
    public String command() {
        return command;
    }

    /** The version of its signature. */
    public int version() {
        return version;
    }

    /** The members whose builds are known to lack the command, by node id. */
    public List<String> lacking() {
        return lacking;
    }

    /** The members that have not been heard of since this one started, by node id. */
    public List<String> unheard() {
        return unheard;
    }
}
