package io.raftify.benchmarks.shop;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntConsumer;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.infra.IterationParams;
import org.openjdk.jmh.profile.InternalProfiler;
import org.openjdk.jmh.results.AggregationPolicy;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.ScalarResult;

/** Reports the bytes that an operation allocates on its thread. JMH's own profiler would add those of the set-up methods. */
public final class ThreadAllocation implements InternalProfiler {

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    // Static, because a benchmark cannot reach the profiler that JMH creates.
    private static final LongAdder BYTES = new LongAdder();
    private static final LongAdder OPERATIONS = new LongAdder();

    /** Runs the operation with each number from 0 to before {@code count}. */
    public static void measure(int count, IntConsumer operation) {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < count; i++) {
            operation.accept(i);
        }
        BYTES.add(THREADS.getCurrentThreadAllocatedBytes() - before);
        OPERATIONS.add(count);
    }

    @Override
    public String getDescription() {
        return "Allocated bytes per operation, without the set-up";
    }

    @Override
    public void beforeIteration(BenchmarkParams benchmark, IterationParams iteration) {
        BYTES.reset();
        OPERATIONS.reset();
    }

    @Override
    public Collection<ScalarResult> afterIteration(
            BenchmarkParams benchmark, IterationParams iteration, IterationResult result) {
        double bytes = (double) BYTES.sum() / OPERATIONS.sum();
        return List.of(new ScalarResult("allocated", bytes, "B/op", AggregationPolicy.AVG));
    }
}
