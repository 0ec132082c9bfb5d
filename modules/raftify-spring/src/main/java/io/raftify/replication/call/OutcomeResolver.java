package io.raftify.replication.call;

import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.RaftNode;
import io.raftify.replication.ReplicationSettings;
import io.raftify.replication.model.BeanCatalog;
import io.raftify.replication.model.StateGate;
import io.raftify.replication.outcome.OutcomeReader;
import io.raftify.replication.support.SessionPosition;
import io.raftify.replication.support.Waiting;
import io.raftify.replication.wire.CommandOutcome;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;

/** Asks the cluster for the outcome of a command by its id; {@code CommandOutcomes} is the API. Thread-safe. */
public final class OutcomeResolver {

    static final String NO_MEMBER = "this application runs without a member (raftify.enabled is false, or there is no"
            + " RaftNode bean), and a call must not stay local without a word.";

    private final ObjectProvider<RaftNode> node;
    private final ObjectProvider<ReplicationSettings> settings;
    private final BeanCatalog catalog;
    private final StateGate gate;
    private final OutcomeReader reader;

    public OutcomeResolver(
            ObjectProvider<RaftNode> node,
            ObjectProvider<ReplicationSettings> settings,
            BeanCatalog catalog,
            StateGate gate,
            OutcomeReader reader) {
        this.node = node;
        this.settings = settings;
        this.catalog = catalog;
        this.gate = gate;
        this.reader = reader;
    }

    public @Nullable Object resolve(String commandId) throws Exception {
        if (gate.inside() != StateGate.Inside.NOTHING) {
            throw new IllegalStateException("What became of command " + commandId + " was asked inside a command or a"
                    + " query. The answer comes through the log, which waits for them, so they would wait for each other."
                    + " Ask outside, and give the command what came of it.");
        }
        RaftNode member = node.getIfAvailable();
        if (member == null) {
            throw new OutcomeUnknownException(
                    "What became of command " + commandId + " cannot be found out: " + NO_MEMBER,
                    commandId,
                    () -> resolve(commandId));
        }
        Duration timeout = settings.getObject().proposalTimeout();
        byte[] answer;
        try {
            answer = Waiting.await(member.resolve(commandId, timeout), timeout, OutcomeUnknownException::new);
        } catch (OutcomeUnknownException notNow) {
            throw unknown("command " + commandId, notNow);
        }
        CommandOutcome outcome = OutcomeReader.parse(answer, SessionPosition.current());
        BeanCatalog.Target target = catalog.command(outcome.getCommand());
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
