package io.raftify.chaos.phase;

import io.raftify.chaos.round.Await;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Stops one run of a member at one point of its work, until the test releases it. */
final class Hold {

    enum Point {
        APPLY,
        WRITE_SNAPSHOT,
        RESTORE,
        RAISE_FORMAT_LEVEL,
        WRITE_BACKUP,
        FETCH_SNAPSHOT,
        SEND_MEMBERSHIP
    }

    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private volatile Point armed;
    private volatile boolean reached;

    void at(Point point) {
        armed = point;
    }

    /** Completes when work at this point may continue. */
    CompletableFuture<Boolean> passage(Point point) {
        if (point != armed) {
            return CompletableFuture.completedFuture(true);
        }
        reached = true;
        return released;
    }

    void pass(Point point) {
        passage(point).copy().orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS).join();
    }

    void awaitReached() {
        Await.until("the hold", PhaseCluster.BOUND, () -> reached ? null : armed + " was not reached");
    }

    void release() {
        released.complete(true);
    }
}
