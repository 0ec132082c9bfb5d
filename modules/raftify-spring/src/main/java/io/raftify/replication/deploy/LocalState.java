package io.raftify.replication.deploy;

import io.raftify.replication.wire.CommandEnvelope;
import io.raftify.replication.wire.CommandOutcome;
import org.jspecify.annotations.Nullable;

/** What a deployment needs of this member's replicated beans. Implementations are thread-safe. */
public interface LocalState {

    /** The log index of the last command in the state. */
    long lastCommand();

    /** Why the state must not be served, as a clause; null if it may. */
    @Nullable String refusal();

    /** Whether a digest or a copy of the heap state is too slow to make one for each query. */
    boolean isLarge();

    /** Starts a digest of the current state, unless a command is running or a digest is under way. */
    void takeDigest();

    /** Tells listeners and waiters that the cluster's state has changed in a way that this member has not seen. */
    void resync();

    /** Why this build could not apply the command, as a clause; null if it could. */
    @Nullable String problemWith(CommandEnvelope command);

    /** The command with this build's rules for undoing it; null if it has those. */
    @Nullable CommandEnvelope withOwnRollback(CommandEnvelope command);

    /** Runs a peer's query. */
    CommandOutcome query(CommandEnvelope query);
}
