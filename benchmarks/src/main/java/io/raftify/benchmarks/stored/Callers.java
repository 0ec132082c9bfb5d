package io.raftify.benchmarks.stored;

import io.raftify.benchmarks.contender.Measurement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.ConcurrentHistogram;
import org.jspecify.annotations.Nullable;

/** Threads that each repeat a blocking call until stopped. */
final class Callers {

    private final List<Thread> threads = new ArrayList<>();
    private final ConcurrentHistogram latencies = new ConcurrentHistogram(3);
    private final LongAdder failures = new LongAdder();
    private final long started = System.nanoTime();
    private volatile @Nullable String lastFailure;
    private volatile boolean stopped;

    private Callers() {}

    static Callers start(int count, Runnable call) {
        Callers callers = new Callers();
        for (int i = 0; i < count; i++) {
            Thread thread = new Thread(() -> callers.repeat(call), "caller-" + i);
            thread.setDaemon(true);
            thread.start();
            callers.threads.add(thread);
        }
        return callers;
    }

    private void repeat(Runnable call) {
        while (!stopped) {
            long begin = System.nanoTime();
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

    /** Calls still in flight count, so that a stall at the end is not hidden. */
    Measurement stopAfter(Duration time) throws InterruptedException {
        Thread.sleep(time.toMillis());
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
