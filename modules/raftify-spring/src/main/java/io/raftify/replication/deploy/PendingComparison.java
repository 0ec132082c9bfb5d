package io.raftify.replication.deploy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Lets a requested snapshot wait for the mark and the seal that follow the last command in an idle cluster. Thread-safe. */
@NullMarked
final class PendingComparison {

    /** A leader normally appends its last mark within this time after a command. Followers cannot see whether it still plans one. */
    private static final long LAST_MARK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** A comparison can be postponed for its cost, or lack a quorum. */
    private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private long command;
    private CompletableFuture<Boolean> ended = CompletableFuture.completedFuture(true);

    /** Completes when that command is compared, another one follows, or the time is up. */
    synchronized CompletableFuture<?> after(long lastCommand) {
        advanceTo(lastCommand);
        return ended.completeOnTimeout(true, MAX_WAIT_NANOS, TimeUnit.NANOSECONDS);
    }

    /** Called several times a second. */
    synchronized void look(long lastCommand, long idleNanos, boolean compared) {
        advanceTo(lastCommand);
        if (idleNanos > (compared ? LAST_MARK_NANOS : MAX_WAIT_NANOS)) {
            ended.complete(true);
        }
    }

    private void advanceTo(long lastCommand) {
        if (lastCommand > command) {
            ended.complete(true);
            ended = new CompletableFuture<>();
            command = lastCommand;
        }
    }
}
