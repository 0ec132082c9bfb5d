package io.raftify.replication.call;

import io.raftify.client.threads.CallPool;
import io.raftify.internal.EffectCalls;
import io.raftify.node.CallKey;
import io.raftify.node.IdempotencyKeyReusedException;
import io.raftify.node.NoLeaderException;
import io.raftify.replication.support.Waiting;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Proposes a call whose idempotency key may be stored with either of two digests of its arguments. A proposal that is rejected for its
 * digest has no effect, so the second one cannot apply the command twice. Thread-safe.
 */
@NullMarked
final class TwoDigestProposal extends CompletableFuture<byte[]> {

    private final BiFunction<CallKey, Duration, CompletableFuture<byte[]>> proposer;
    private final long deadline;
    private final boolean ofEffect = EffectCalls.isMarked();
    private volatile @Nullable CompletableFuture<byte[]> current;
    private volatile boolean abandoned;

    private TwoDigestProposal(BiFunction<CallKey, Duration, CompletableFuture<byte[]>> proposer, Duration timeout) {
        this.proposer = proposer;
        this.deadline = System.nanoTime() + timeout.toNanos();
    }

    /** @param timeout for both proposals together */
    static CompletableFuture<byte[]> start(
            CallKey first,
            CallKey second,
            Duration timeout,
            BiFunction<CallKey, Duration, CompletableFuture<byte[]>> proposer) {
        TwoDigestProposal proposal = new TwoDigestProposal(proposer, timeout);
        proposal.propose(first, second, timeout);
        return proposal;
    }

    private void propose(CallKey key, @Nullable CallKey next, Duration timeout) {
        CompletableFuture<byte[]> attempt = proposer.apply(key, timeout);
        current = attempt;
        var unused = attempt.whenComplete((answer, thrown) -> {
            Throwable failure = thrown instanceof CompletionException ? thrown.getCause() : thrown;
            if (failure == null) {
                complete(answer);
            } else if (next != null && failure instanceof IdempotencyKeyReusedException) {
                // Leaves the member's thread, which may be the apply thread.
                Waiting.whenDone(attempt, this, CallPool.RETRIES, (none, rejected) -> proposeAgain(next));
            } else {
                completeExceptionally(failure);
            }
        });
    }

    private void proposeAgain(CallKey key) {
        long left = deadline - System.nanoTime();
        if (abandoned || left <= 0) {
            throw new NoLeaderException(
                    "Not applied: the call ended before its arguments were compared with those of the"
                            + " earlier call with its idempotency key. Retry with the same key.");
        }
        EffectCalls.mark(ofEffect);
        try {
            propose(key, null, Duration.ofNanos(left));
        } finally {
            EffectCalls.mark(false);
        }
    }

    /** The member completes a cancelled proposal with what it knows of the outcome. */
    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        abandoned = true;
        CompletableFuture<byte[]> attempt = current;
        if (attempt != null) {
            attempt.cancel(mayInterruptIfRunning);
        }
        return super.cancel(mayInterruptIfRunning);
    }
}
