package io.raftify.replication.support;

import io.raftify.client.threads.CallPool;
import io.raftify.client.tracing.AgentTraces;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Waits for a member's answer, on the caller's thread or on none. */
public final class Waiting {

    /** The member completes its futures by their deadline; this much later something is broken. */
    private static final Duration GRACE = Duration.ofSeconds(2);

    private Waiting() {}

    /**
     * Waits until the future's deadline and a little longer. A caller that is interrupted waits no longer.
     *
     * @param unanswered makes the exception for a future that does not say itself why it ended without an answer
     */
    public static <T> T await(
            CompletableFuture<T> future, Duration timeout, Function<String, RuntimeException> unanswered) {
        String why;
        try {
            return future.get(timeout.plus(GRACE).toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            why = "The caller was interrupted while waiting.";
        } catch (TimeoutException open) {
            why = "The member gave no answer within " + timeout.toMillis() + "ms.";
        } catch (ExecutionException failed) {
            throw fromHere(failed.getCause());
        }
        // The member says then what may have become of it, unless the answer has just come.
        future.cancel(true);
        try {
            return future.join();
        } catch (CancellationException silent) {
            throw unanswered.apply(why);
        } catch (CompletionException failed) {
            throw fromHere(failed.getCause());
        }
    }

    private static RuntimeException fromHere(@Nullable Throwable failure) {
        if (failure instanceof Error error) {
            throw error;
        }
        RuntimeException known = failure instanceof RuntimeException itself
                ? itself
                : new IllegalStateException("The member failed", failure);
        // Made on a thread of the member: without this, nothing in its trace leads to the caller.
        known.addSuppressed(new CalledFrom());
        return known;
    }

    /** Work that may take long. */
    public interface Blocking {
        @Nullable Object run() throws Throwable;
    }

    /** Runs long work within a {@link Step}, while a spare thread of the pool runs the steps of other calls. */
    public static @Nullable Object blocking(Blocking work) throws Throwable {
        CompletableFuture<@Nullable Object> result = new CompletableFuture<>();
        ForkJoinPool.managedBlock(new ForkJoinPool.ManagedBlocker() {
            @Override
            public boolean block() {
                try {
                    result.complete(work.run());
                } catch (Throwable thrown) {
                    result.completeExceptionally(new CompletionException(thrown));
                }
                return true;
            }

            @Override
            public boolean isReleasable() {
                return false;
            }
        });
        try {
            return result.join();
        } catch (CompletionException failed) {
            throw Objects.requireNonNull(failed.getCause());
        }
    }

    /** What is done with a member's answer, or with the reason why there is none. */
    public interface Step<T, R> {
        @Nullable R take(@Nullable T answer, @Nullable Throwable failure) throws Throwable;
    }

    /**
     * Like {@link #await}, but waits on no thread.
     *
     * @param step runs beside the member's threads, which have no time for it
     */
    public static <T, R> CompletableFuture<@Nullable R> then(CompletableFuture<T> future, Step<T, R> step) {
        return then(future, null, step);
    }

    /** Like {@link #then}, on the given executor if there is one. */
    public static <T, R> CompletableFuture<@Nullable R> then(
            CompletableFuture<T> future, @Nullable Executor executor, Step<T, R> step) {
        CompletableFuture<@Nullable R> promise = new CompletableFuture<>();
        whenDone(future, promise, executor, (answer, failure) -> promise.complete(step.take(answer, failure)));
        return promise;
    }

    /** Like {@link #then}, but the action completes the promise itself, unless it throws. */
    public static <T> void whenDone(
            CompletableFuture<T> future, CompletableFuture<?> promise, @Nullable Executor executor, Action<T> action) {
        future.whenCompleteAsync(
                (answer, failure) -> {
                    try {
                        action.take(
                                answer, failure instanceof CompletionException wrapped ? wrapped.getCause() : failure);
                    } catch (Throwable thrown) {
                        promise.completeExceptionally(thrown);
                    }
                },
                AgentTraces.inCurrentTrace(executor != null ? executor : CallPool.FUTURES));
    }

    public interface Action<T> {
        void take(@Nullable T answer, @Nullable Throwable failure) throws Throwable;
    }

    /** Carries the caller's own stack into the trace. */
    private static final class CalledFrom extends RuntimeException {

        private static final long serialVersionUID = 1L;

        CalledFrom() {
            super("called from here");
        }
    }
}
