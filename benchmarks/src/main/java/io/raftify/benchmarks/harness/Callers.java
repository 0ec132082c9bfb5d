package io.raftify.benchmarks.harness;

import io.raftify.benchmarks.contender.Measurement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.HdrHistogram.ConcurrentHistogram;
import org.jspecify.annotations.Nullable;

/** A closed loop of calls: threads that each repeat a blocking call until stopped, or a window of futures. */
public final class Callers {

    private final List<Thread> threads = new ArrayList<>();
    private final ConcurrentHistogram latencies = new ConcurrentHistogram(3);
    private final LongAdder failures = new LongAdder();
    private final long started = System.nanoTime();
    private volatile @Nullable String lastFailure;
    private volatile long stoppedAt;
    private volatile boolean stopped;

    private Callers() {}

    public static Callers start(int count, Runnable call) {
        return new Callers().launch(count, System::nanoTime, call);
    }

    public static Measurement onRandomKeys(int count, int keys, Duration time, LongConsumer call)
            throws InterruptedException {
        return start(count, () -> call.accept(ThreadLocalRandom.current().nextInt(keys)))
                .stopAfter(time);
    }

    /** Keeps {@code count} calls in flight from the current thread. */
    public static Measurement withFutures(int count, int keys, Duration time, LongFunction<CompletableFuture<?>> call)
            throws InterruptedException {
        Callers callers = new Callers();
        Semaphore window = new Semaphore(count);
        while (System.nanoTime() - callers.started < time.toNanos()) {
            acquire(window, 1);
            long begin = System.nanoTime();
            var unused = call.apply(ThreadLocalRandom.current().nextInt(keys)).whenComplete((result, failure) -> {
                if (failure == null) {
                    callers.latencies.recordValue(System.nanoTime() - begin);
                } else {
                    callers.failures.increment();
                    callers.lastFailure = failure.toString();
                }
                window.release();
            });
        }
        acquire(window, count);
        return callers.stopAfter(Duration.ZERO);
    }

    private static void acquire(Semaphore window, int permits) throws InterruptedException {
        if (!window.tryAcquire(permits, 1, TimeUnit.MINUTES)) {
            throw new IllegalStateException("A call did not complete within a minute.");
        }
    }

    /** Calls at a fixed rate. A call's latency counts from when it was due, so a stall also delays the calls that it holds up. */
    public static Callers paced(int count, int perSecond, Runnable call) {
        Callers callers = new Callers();
        AtomicLong calls = new AtomicLong();
        return callers.launch(
                count, () -> callers.started + calls.getAndIncrement() * 1_000_000_000L / perSecond, call);
    }

    private Callers launch(int count, LongSupplier nextDue, Runnable call) {
        for (int i = 0; i < count; i++) {
            Thread thread = new Thread(() -> repeat(nextDue, call), "caller-" + i);
            thread.setDaemon(true);
            thread.start();
            threads.add(thread);
        }
        return this;
    }

    private void repeat(LongSupplier nextDue, Runnable call) {
        while (true) {
            long begin = nextDue.getAsLong();
            for (long early; (early = begin - System.nanoTime()) > 0; ) {
                LockSupport.parkNanos(early);
            }
            if (stopped && begin - stoppedAt > 0) {
                return;
            }
            try {
                call.run();
                latencies.recordValue(System.nanoTime() - begin);
            } catch (RuntimeException failure) {
                failures.increment();
                lastFailure = failure.toString();
                LockSupport.parkNanos(1_000_000);
            }
        }
    }

    /** Calls still in flight or overdue count, so that a stall at the end is not hidden. */
    public Measurement stopAfter(Duration time) throws InterruptedException {
        Thread.sleep(time.toMillis());
        stoppedAt = System.nanoTime();
        stopped = true;
        for (Thread thread : threads) {
            thread.join(60_000);
            if (thread.isAlive()) {
                throw new IllegalStateException("A call did not return within a minute.");
            }
        }
        return new Measurement(
                latencies.copy(),
                (System.nanoTime() - started) / 1e9,
                latencies.getTotalCount(),
                failures.sum(),
                0,
                lastFailure);
    }
}
