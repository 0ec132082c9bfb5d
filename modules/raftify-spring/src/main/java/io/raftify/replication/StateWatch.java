package io.raftify.replication;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Waits for a condition on this member's replicated state, without polling. Available as a bean; thread-safe.
 *
 * <p>On a client, each check is a remote query on one of 16 threads, without the caller's security context. A client
 * checks a condition at most ten times a second, and once a second while it has no stream of events.
 */
public interface StateWatch {

    /**
     * Runs the query now, and again after this member has applied commands or installed a snapshot, until its result satisfies the
     * condition. Checks are coalesced, so a short-lived state can be missed. All waiters share one thread: use a {@code LOCAL} query
     * and do not block. A {@link io.raftify.node.ReadUnavailableException} is retried. Cancelling the future ends the wait.
     *
     * @return completes with the first result that satisfies the condition; or exceptionally with a {@link java.util.concurrent.TimeoutException}, with the
     *     exception of the query or condition, with {@link io.raftify.node.OverloadedException} if 10,000 calls are waiting, or with
     *     {@link io.raftify.node.NodeStoppedException} once a shutdown has used a third of
     *     {@code spring.lifecycle.timeout-per-shutdown-phase}. Dependent stages may call commands
     * @throws IllegalStateException if called inside a command or query
     * @throws IllegalArgumentException if the timeout is negative
     */
    <T extends @Nullable Object> CompletableFuture<T> until(Supplier<T> query, Predicate<T> done, Duration timeout);
}
