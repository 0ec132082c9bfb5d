package io.raftify.coordination;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Keeps the members from applying anything else for a while. */
class SlowCommand {

    @ReplicatedState
    long calls;

    @ReplicatedCommand("slow")
    public CompletableFuture<Long> run(Duration time) throws InterruptedException {
        Thread.sleep(time.toMillis());
        return CompletableFuture.completedFuture(++calls);
    }
}
