package io.raftify.console;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/** Counts durations in eight buckets per power of two, so that a percentile is within 7 %. Thread-safe. */
final class LatencyHistogram {

    private static final int BITS = 3;
    private static final int PER_POWER = 1 << BITS;

    private final AtomicLongArray buckets = new AtomicLongArray(Long.SIZE * PER_POWER);

    /** The percentiles are in milliseconds, and null if nothing was recorded. */
    record Summary(
            double perSecond, @Nullable Float p50, @Nullable Float p99) {}

    void record(long nanos) {
        long value = Math.max(nanos, PER_POWER);
        int shift = Long.SIZE - 1 - Long.numberOfLeadingZeros(value) - BITS;
        buckets.incrementAndGet(shift * PER_POWER + (int) (value >> shift) - PER_POWER);
    }

    /** Summarizes the period since the last call, which was so many seconds ago. */
    Summary drain(double seconds) {
        long[] counts = new long[buckets.length()];
        Arrays.setAll(counts, bucket -> buckets.getAndSet(bucket, 0));
        long total = Arrays.stream(counts).sum();
        return total == 0
                ? new Summary(0, null, null)
                : new Summary(total / seconds, millisAt(counts, total * 0.5), millisAt(counts, total * 0.99));
    }

    private static float millisAt(long[] counts, double rank) {
        int bucket = 0;
        long seen = counts[0];
        while (seen < rank) {
            seen += counts[++bucket];
        }
        return Math.scalb(PER_POWER + bucket % PER_POWER + 0.5f, bucket / PER_POWER) / 1e6f;
    }
}
