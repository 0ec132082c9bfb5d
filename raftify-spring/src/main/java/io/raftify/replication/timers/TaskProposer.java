package io.raftify.replication.timers;

import io.raftify.replication.ReplicatedMethod;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Proposes the commands that fire timers and complete effects. */
public interface TaskProposer {

    /** Proposes the command without waiting for its outcome. */
    CompletableFuture<?> propose(ReplicatedMethod command, @Nullable Object[] arguments);

    /** Why the command cannot be proposed now; null if it can. */
    @Nullable String heldBack(ReplicatedMethod command);
}
