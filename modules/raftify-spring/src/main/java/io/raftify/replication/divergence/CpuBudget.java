package io.raftify.replication.divergence;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.function.Supplier;

/** A token bucket that limits optional work to a share of one core, after a burst. Thread-safe. */
public final class CpuBudget {

    private static final long BURST_NANOS = Duration.ofMillis(250).toNanos();

    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private final int elapsedPerSpent;
    private volatile long availableAt;

    /** Allows half a percent. */
    public CpuBudget() {
        this(200);
    }

    public CpuBudget(int elapsedPerSpent) {
        this.elapsedPerSpent = elapsedPerSpent;
        this.availableAt = full();
    }

    private long full() {
        return System.nanoTime() - BURST_NANOS * elapsedPerSpent;
    }

    public boolean isAvailable() {
        return System.nanoTime() - availableAt >= 0;
    }

    /** Gives up the burst. */
    synchronized void drain() {
        availableAt = Math.max(availableAt, System.nanoTime());
    }

    /** Runs the work and charges its processor time, so that a pause of the process costs nothing. */
    public void spend(Runnable work) {
        measure(() -> {
            work.run();
            return true;
        });
    }

    /** As {@link #spend}, for work with a result. */
    public <T> T measure(Supplier<T> work) {
        long start = cpuTime();
        try {
            return work.get();
        } finally {
            charge(cpuTime() - start);
        }
    }

    synchronized void charge(long nanos) {
        availableAt = Math.max(availableAt, full()) + nanos * elapsedPerSpent;
    }

    static long cpuTime() {
        long nanos = THREADS.isCurrentThreadCpuTimeSupported() ? THREADS.getCurrentThreadCpuTime() : -1;
        return nanos >= 0 ? nanos : System.nanoTime();
    }
}
