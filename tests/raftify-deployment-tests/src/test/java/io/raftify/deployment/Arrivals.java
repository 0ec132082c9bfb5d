package io.raftify.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.deployment.Call.Verb;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** Spreads calls over the ready members at a fixed rate, whether or not earlier calls have ended. */
final class Arrivals {

    /** A payment takes 10 ms, so this is 70% of the capacity. */
    private static final int PAYMENTS_PER_SECOND = 70;

    private static final int QUERIES_PER_SECOND_AND_BOOK = 7;
    private static final int MAX_OPEN_CALLS = 3_000;
    private static final Duration PROBE_INTERVAL = Duration.ofMillis(200);
    private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(50);

    final List<Probe> probes;

    private final Traffic traffic;
    private final ScheduledExecutorService timers;
    private final ExecutorService callers =
            new ThreadPoolExecutor(0, MAX_OPEN_CALLS, 10, TimeUnit.SECONDS, new SynchronousQueue<>());
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

    Arrivals(LedgerCluster cluster, Traffic traffic, LargeCommands large) {
        this.traffic = traffic;
        this.probes = cluster.members.stream()
                .map(member -> new Probe(cluster, large, member))
                .toList();
        // Each probe can block one thread.
        this.timers = Executors.newScheduledThreadPool(probes.size() + 1);
        for (Probe probe : probes) {
            var unusedAsking = timers.scheduleWithFixedDelay(
                    reported(probe::ask), 0, PROBE_INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
            repeat(SAMPLE_INTERVAL, probe::sample);
        }
        arrive(PAYMENTS_PER_SECOND, Verb.PAY, Book.PAYMENTS);
        arrive(QUERIES_PER_SECOND_AND_BOOK, Verb.READ, Book.PAYMENTS);
        arrive(QUERIES_PER_SECOND_AND_BOOK, Verb.READ, Book.RECEIPTS);
    }

    private void arrive(int perSecond, Verb verb, Book book) {
        AtomicInteger turns = new AtomicInteger();
        repeat(
                Duration.ofSeconds(1).dividedBy(perSecond),
                () -> callers.execute(reported(() -> call(turns.getAndIncrement(), verb, book))));
    }

    private void repeat(Duration interval, Runnable task) {
        var unused = timers.scheduleAtFixedRate(reported(task), 0, interval.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void call(int turn, Verb verb, Book book) {
        AtomicBoolean called = new AtomicBoolean();
        // The chosen member can leave the rotation before the call begins.
        while (!called.get()) {
            List<Probe> ready = probes.stream().filter(Probe::takesCalls).toList();
            if (ready.isEmpty()) {
                traffic.reject(verb, book, "No member is ready.");
                return;
            }
            Instance member = ready.get(turn % ready.size()).member;
            member.ifInRotation(() -> {
                called.set(true);
                traffic.call(member, verb, book, 1);
            });
        }
    }

    /** An executor would hide the failure. */
    private Runnable reported(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException | AssertionError failure) {
                failures.add(failure);
            }
        };
    }

    /** Ends the arrivals, and waits for the open calls. */
    void stop() throws InterruptedException {
        for (ExecutorService threads : List.of(timers, callers)) {
            threads.shutdown();
            assertThat(threads.awaitTermination(LedgerCluster.PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .as("whether all calls have ended")
                    .isTrue();
        }
        if (!failures.isEmpty()) {
            throw new IllegalStateException("The test could not make its calls.", failures.element());
        }
    }
}
