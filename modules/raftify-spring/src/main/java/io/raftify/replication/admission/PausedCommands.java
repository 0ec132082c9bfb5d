package io.raftify.replication.admission;

import io.raftify.node.OverloadedException;
import io.raftify.node.RaftNode;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.deploy.PauseRules;
import io.raftify.replication.model.BeanCatalog;
import io.raftify.replication.wire.CommandEnvelope;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the commands that a paused cluster must not run. The caller's member asks before it proposes. The leader asks again, because a
 * call can wait for a leader from before the pause began. Thread-safe.
 *
 * @param node gives null if this application runs without a member
 */
@NullMarked
public record PausedCommands(Supplier<@Nullable RaftNode> node, BeanCatalog catalog, Supplier<JournalRules> journals)
        implements PauseRules {

    private static final String PAUSED = "the cluster is paused after a restore or a recovery, and ";
    private static final String ACTION = ". Retry after an operator has run 'raftify resume'";

    @Override
    public boolean isPaused() {
        RaftNode member = node.get();
        return member != null && member.isPaused();
    }

    /** Throws an {@link OverloadedException} if the command must wait for the end of the pause. */
    public void check(ReplicatedMethod command, boolean ofClient) {
        String rejection = rejection(command, ofClient);
        if (rejection != null) {
            throw new OverloadedException("Not applied: " + rejection + ".");
        }
    }

    @Override
    public @Nullable String rejection(CommandEnvelope command) {
        BeanCatalog.Target target = catalog.command(command.getCommand());
        return target == null ? null : rejection(target.method(), command.getOfClient());
    }

    /** Why the command must wait, without a final period; null if it need not. */
    @Nullable String rejection(ReplicatedMethod command, boolean ofClient) {
        if (!isPaused()) {
            return null;
        }
        if (ofClient) {
            return PAUSED + "takes no commands from clients" + ACTION;
        }
        return journals.get().canAdd(command)
                ? PAUSED + "the " + command + " can add to a journal, whose receiver may have newer entries" + ACTION
                : null;
    }

    @Override
    public CompletableFuture<@Nullable String> objectionToResume(Duration timeout) {
        return journals.get().objectionToResume(timeout);
    }
}
