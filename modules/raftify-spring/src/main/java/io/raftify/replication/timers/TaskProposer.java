package io.raftify.replication.timers;

import io.raftify.replication.ReplicatedMethod;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Proposes the commands that fire timers and change rows. */
public interface TaskProposer {

    /** Proposes the command without waiting for its outcome. */
    CompletableFuture<?> propose(ReplicatedMethod command, @Nullable Object[] arguments);

    /** Like {@link #propose}, but the exception of a listener also fails the future. */
    default CompletableFuture<?> proposeSafely(ReplicatedMethod command, @Nullable Object[] arguments) {
        try {
            return propose(command, arguments);
        } catch (RuntimeException ofAListener) {
            return CompletableFuture.failedFuture(ofAListener);
        }
    }

    /** Why the command cannot be proposed now; null if it can. */
    @Nullable String heldBack(ReplicatedMethod command);

    /** Whether this leader may not decide commands yet during a deployment, so that its handlers are not the ones that count. */
    default boolean awaitsSwitch(long term) {
        return false;
    }
}
