package io.raftify.chaos.round;

import io.raftify.chaos.history.Action;
import io.raftify.chaos.round.Subject.UnpromisedException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Holds a member to its word on how and when calls end. */
public final class WatchedCall {

    private static final Hiccups HICCUPS = new Hiccups();

    private WatchedCall() {}

    /** Completes exceptionally, with {@link UnpromisedException}, only if the member broke its word. */
    public static CompletableFuture<Reply> begin(
            String member, Action action, Duration deadline, Supplier<CompletableFuture<String>> call) {
        long invoked = System.nanoTime();
        Duration waitedBefore = RunQueue.waited();
        CompletableFuture<String> begun = call.get();
        // The first command of a process is slow to serialize. Time in which this thread computes or blocks still
        // counts.
        Duration waitedBeyondHiccups = RunQueue.waited().minus(waitedBefore).minus(HICCUPS.since(invoked));
        Duration starved = waitedBeyondHiccups.isNegative() ? Duration.ZERO : waitedBeyondHiccups;
        return begun.handle((value, failure) -> {
            Duration late = Duration.ofNanos(System.nanoTime() - invoked).minus(deadline);
            Duration allowed =
                    deadline.dividedBy(10).plus(HICCUPS.since(invoked)).plus(starved);
            if (late.compareTo(allowed) > 0) {
                throw new UnpromisedException("A call at " + member + " ended " + late.toMillis()
                        + " ms after its deadline of " + deadline.toMillis() + " ms; " + allowed.toMillis()
                        + " ms are allowed: " + action + " -> " + (failure == null ? value : failure));
            }
            return Reply.of(member, action, value, failure);
        });
    }
}
