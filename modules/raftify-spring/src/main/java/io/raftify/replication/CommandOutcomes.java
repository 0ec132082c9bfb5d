package io.raftify.replication;

import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.ProposalRejectedException;
import org.jspecify.annotations.Nullable;

/**
 * Finds out what became of commands whose outcome was unknown, by their {@linkplain OutcomeUnknownException#commandId()
 * id}: on any member, also after a restart. Outcomes are kept for a day by the time in the log, unless there are very many.
 * A client resolves only its own commands, for about two minutes, by sending them again with the same key. Thread-safe.
 */
public final class CommandOutcomes {

    interface Resolver {
        @Nullable Object resolve(String commandId) throws Exception;
    }

    private final Resolver resolver;

    CommandOutcomes(Resolver resolver) {
        this.resolver = resolver;
    }

    /**
     * Finds out what became of a command. On a member, a command that was not applied by now never will be. <b>On a client,
     * this method sends the command again</b>, so a command that has not run yet runs now. In both cases, the command is
     * applied at most once. The method waits for the cluster at most as long as the caller of a command.
     *
     * @param commandId as {@link OutcomeUnknownException#commandId()} gave it
     * @return what the command's method returned
     * @throws IllegalStateException if it is called inside a command or a query
     * @throws IllegalArgumentException if this is no command's id
     * @throws ProposalRejectedException if it was not applied; it may be called again
     * @throws OutcomeUnknownException if that cannot be found out now, or is not kept any more; the message says which
     * @throws Exception the command's own business exception
     */
    public @Nullable Object resolve(String commandId) throws Exception {
        return resolver.resolve(commandId);
    }
}
