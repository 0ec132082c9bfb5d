package io.raftify.benchmarks.shop;

import io.raftify.benchmarks.harness.Await;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.ProposalRejectedException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Starts calls at a fixed rate in one process, whether or not the earlier ones have been answered. */
final class Arrivals {

    /** Calls that are due within one tick start together, because waking for each would take processor time from the members. */
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** One thread would get too small a share of the processors to overload a busy member. */
    private static final int SENDERS = 4;

    /** How long after the period its last calls may still start. */
    private static final Duration GRACE = Duration.ofMillis(100);

    private final long startNanos;
    private final Duration period;
    private final long[] successesBySecond;
    private long succeeded;
    private long refused;
    private long unknown;
    private @Nullable Throwable unexpected;

    /** @param start the same for all processes, so that their seconds can be added */
    Arrivals(Instant start, Duration period) {
        this.startNanos =
                System.nanoTime() + Duration.between(Instant.now(), start).toNanos();
        this.period = period;
        this.successesBySecond = new long[(int) period.toSeconds()];
    }

    /** Returns when every call has ended. */
    ArrivalCounts offer(double perSecond, Supplier<CompletableFuture<?>> call) throws Exception {
        long due = Math.round(perSecond * successesBySecond.length);
        long sent = sendOnAllThreads(due, perSecond, call);
        Await.until("all calls to end", () -> ended() == sent);
        return counts(due - sent);
    }

    private long sendOnAllThreads(long due, double perSecond, Supplier<CompletableFuture<?>> call) throws Exception {
        List<Future<Long>> senders = new ArrayList<>();
        for (int number = 0; number < SENDERS; number++) {
            int first = number;
            FutureTask<Long> sender = new FutureTask<>(() -> send(first, due, perSecond, call));
            new Thread(sender, "caller-" + number).start();
            senders.add(sender);
        }
        long sent = 0;
        for (Future<Long> sender : senders) {
            sent += sender.get();
        }
        return sent;
    }

    /** Sends one thread's share of the calls, and returns their number. */
    private long send(int first, long due, double perSecond, Supplier<CompletableFuture<?>> call) {
        long limit = period.plus(GRACE).toNanos();
        long sent = 0;
        long next = first;
        while (next < due && elapsedNanos() < limit) {
            if (elapsedNanos() / 1e9 < next / perSecond) {
                LockSupport.parkNanos(TICK_NANOS);
            } else {
                var unused = call.get().whenComplete((value, failure) -> count(failure));
                sent++;
                next += SENDERS;
            }
        }
        return sent;
    }

    private synchronized void count(@Nullable Throwable thrown) {
        Throwable failure = thrown instanceof CompletionException ? thrown.getCause() : thrown;
        if (failure == null) {
            succeeded++;
            int second = (int) TimeUnit.NANOSECONDS.toSeconds(elapsedNanos());
            if (second < successesBySecond.length) {
                successesBySecond[second]++;
            }
        } else if (failure instanceof ProposalRejectedException) {
            refused++;
        } else if (failure instanceof OutcomeUnknownException) {
            unknown++;
        } else {
            unexpected = failure;
        }
    }

    private synchronized long ended() {
        if (unexpected != null) {
            throw new IllegalStateException("A call has failed with " + unexpected, unexpected);
        }
        return succeeded + refused + unknown;
    }

    private synchronized ArrivalCounts counts(long unsent) {
        return new ArrivalCounts(
                Arrays.stream(successesBySecond).boxed().toList(), succeeded, refused, unknown, unsent);
    }

    private long elapsedNanos() {
        return System.nanoTime() - startNanos;
    }
}
