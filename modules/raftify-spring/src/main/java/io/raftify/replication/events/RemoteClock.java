package io.raftify.replication.events;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Continues the last reported cluster time with the monotonic clock, and never goes backward. Thread-safe. */
final class RemoteClock {

    private final LongSupplier nanoTime;
    private @Nullable Instant reported;
    private long reportedAt;
    private Instant latest = Instant.MIN;

    RemoteClock(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    synchronized void report(long micros) {
        reported = Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
        reportedAt = nanoTime.getAsLong();
        notifyAll();
    }

    /** Returns null if there is no report by the timeout. The wall clock is no substitute: a wrong one could not be corrected. */
    synchronized @Nullable Instant instant(long timeoutNanos) throws InterruptedException {
        long deadline = nanoTime.getAsLong() + timeoutNanos;
        while (reported == null) {
            long left = deadline - nanoTime.getAsLong();
            if (left <= 0) {
                return null;
            }
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        Instant estimate = reported.plusNanos(nanoTime.getAsLong() - reportedAt);
        if (estimate.isAfter(latest)) {
            latest = estimate;
        }
        return latest;
    }
}
