package io.raftify.replication.divergence;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;

/** A token bucket that limits optional work to half a percent of one core, after a burst. Thread-safe. */
public final class CpuBudget {

    private static final long BURST_NANOS = Duration.ofMillis(250).toNanos();
    private static final int ELAPSED_PER_SPENT = 200;
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private volatile long availableAt = full();

    private static long full() {
        return System.nanoTime() - BURST_NANOS * ELAPSED_PER_SPENT;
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
        long start = cpuTime();
        try {
            work.run();
        } finally {
            charge(cpuTime() - start);
        }
    }

    private synchronized void charge(long nanos) {
        availableAt = Math.max(availableAt, full()) + nanos * ELAPSED_PER_SPENT;
    }

    private static long cpuTime() {
        long nanos = THREADS.isCurrentThreadCpuTimeSupported() ? THREADS.getCurrentThreadCpuTime() : -1;
        return nanos >= 0 ? nanos : System.nanoTime();
    }
}
