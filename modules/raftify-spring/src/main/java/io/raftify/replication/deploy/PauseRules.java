package io.raftify.replication.deploy;

import io.raftify.replication.wire.CommandEnvelope;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What the beans demand of a cluster that {@linkplain io.raftify.node.RaftNode#isPaused() is paused}. No method blocks. */
@NullMarked
public interface PauseRules {

    boolean isPaused();

    /** Why the command must wait for the end of the pause, without a final period; null if it need not. */
    @Nullable String rejection(CommandEnvelope command);

    /** See {@link io.raftify.seam.Referee#objectionToResume}. */
    CompletableFuture<@Nullable String> objectionToResume(Duration timeout);
}
