package io.raftify.replication;

import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.RaftNode;
import io.raftify.replication.wire.CommandOutcome;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;

/**
 * Finds out what became of commands whose outcome was unknown, by their {@linkplain OutcomeUnknownException#commandId()
 * id}: on any member, also after a restart. Outcomes are kept for a day by the time in the log, unless there are very many.
 * Thread-safe.
 */
public final class CommandOutcomes {

    private final ObjectProvider<RaftNode> node;
    private final ReplicatedBeans beans;
    private final ObjectProvider<ReplicationSettings> settings;
    private final OutcomeReader reader;

    CommandOutcomes(
            ObjectProvider<RaftNode> node, ReplicatedBeans beans, ObjectProvider<ReplicationSettings> settings) {
        this.node = node;
        this.beans = beans;
        this.settings = settings;
        this.reader = new OutcomeReader(beans.codecs());
    }

    /**
     * What became of a command. If it was not applied by now, it never will be. Waits for the cluster, at most as long as
     * the caller of a command.
     *
     * @param commandId as {@link OutcomeUnknownException#commandId()} gave it
     * @return what the command's method returned
     * @throws IllegalStateException if it is called inside a command or a query
     * @throws IllegalArgumentException if this is no command's id
     * @throws ProposalRejectedException if it was not applied; it may be called again
     * @throws OutcomeUnknownException if that cannot be found out now, or is not kept any more; the message says which
     * @throws Exception the command's own business exception
     */
    @SuppressWarnings("deprecation")
    public @Nullable Object resolve(String commandId) throws Exception {
        if (beans.gate().inside() != StateGate.Inside.NOTHING) {
            throw new IllegalStateException("What became of command " + commandId + " was asked inside a command or a"
                    + " query. The answer comes through the log, which waits for them, so they would wait for each other."
                    + " Ask outside, and give the command what came of it.");
        }
        RaftNode member = node.getIfAvailable();
        if (member == null) {
            throw new OutcomeUnknownException(
                    "What became of command " + commandId + " cannot be found out: " + CommandCaller.NO_MEMBER,
                    commandId,
                    () -> resolve(commandId));
        }
        Duration timeout = settings.getObject().proposalTimeout();
        byte[] answer;
        try {
            answer = Waiting.await(member.resolve(commandId, timeout), timeout, OutcomeUnknownException::new);
        } catch (OutcomeUnknownException notNow) {
            throw unknown("command " + commandId, notNow);
        } catch (ProposalRejectedException rejected) {
            throw IdempotencyKeyReusedException.adapt(rejected);
        }
        CommandOutcome outcome = OutcomeReader.parse(answer, SessionToken.current());
        ReplicatedBeans.Target target = beans.command(outcome.getCommand());
        if (target == null) {
            throw new OutcomeUnknownException(
                    "Command " + commandId + " was applied, but this application has no command '"
                            + outcome.getCommand() + "' that could read its result.");
        }
        return reader.value(target.method(), outcome, null);
    }

    /**
     * What a caller is told of a command whose outcome the member does not know.
     *
     * @param command in words
     */
    OutcomeUnknownException unknown(String command, OutcomeUnknownException why) {
        String id = why.commandId();
        String message = "What became of the " + command + " is unknown.";
        OutcomeUnknownException unknown = id != null
                ? new OutcomeUnknownException(message, id, () -> resolve(id))
                : new OutcomeUnknownException(message);
        unknown.initCause(why);
        return unknown;
    }
}
