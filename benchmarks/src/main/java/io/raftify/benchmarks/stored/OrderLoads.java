package io.raftify.benchmarks.stored;

import com.sun.management.ThreadMXBean;
import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.harness.Callers;
import io.raftify.benchmarks.harness.Host;
import io.raftify.benchmarks.harness.Timing;
import java.io.Serializable;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/** Measurements of many small calls on {@link Orders}. They run in the member's process. */
final class OrderLoads {

    private static final int READS_PER_QUERY = 5_000;

    /** Above those of the loaded orders, also after a restart. */
    private static final AtomicLong serials = new AtomicLong(System.currentTimeMillis() * 1_000);

    private OrderLoads() {}

    /** Commands before, during and after full scans, and the bytes that the scans allocated. */
    record BesideScan(Measurement before, Measurement during, Measurement after, Timing scans, long allocated)
            implements Serializable {}

    /** The mean time of one read. */
    record Reads(double getNanos, double lookUpNanos) implements Serializable {}

    /** Overwrites uniformly distributed keys, and changes every indexed component. */
    private static Runnable update(Orders orders, int entries) {
        return () ->
                orders.put(ThreadLocalRandom.current().nextInt(entries), Orders.Order.of(serials.incrementAndGet()));
    }

    static Measurement updates(Host host, int entries, int callers, Duration warmUp, Duration time)
            throws InterruptedException {
        return steadyState(update(host.bean(Orders.class), entries), callers, warmUp, time);
    }

    /** Appends ascending keys. */
    static Measurement inserts(Host host, int callers, Duration warmUp, Duration time) throws InterruptedException {
        Orders orders = host.bean(Orders.class);
        AtomicLong ids = new AtomicLong(orders.size());
        return steadyState(
                () -> orders.put(ids.getAndIncrement(), Orders.Order.of(serials.incrementAndGet())),
                callers,
                warmUp,
                time);
    }

    private static Measurement steadyState(Runnable call, int callers, Duration warmUp, Duration time)
            throws InterruptedException {
        Callers.start(callers, call).stopAfter(warmUp);
        return Callers.start(callers, call).stopAfter(time);
    }

    static BesideScan besideScan(Host host, int entries, int callers, int rate, Duration warmUp, Duration time)
            throws InterruptedException {
        Orders orders = host.bean(Orders.class);
        Runnable update = update(orders, entries);
        ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        // At the measured rate, because a faster warm-up would leave a merge behind that slows the idle figure.
        Callers.paced(callers, rate, update).stopAfter(warmUp);
        OrderPasses.warmUpScan(orders, entries);
        Measurement before = Callers.paced(callers, rate, update).stopAfter(time);
        Callers running = Callers.paced(callers, rate, update);
        long allocatedBefore = threads.getCurrentThreadAllocatedBytes();
        Timing scans = OrderPasses.scanFor(orders, entries, time);
        long allocated = threads.getCurrentThreadAllocatedBytes() - allocatedBefore;
        Measurement during = running.stopAfter(Duration.ZERO);
        return new BesideScan(
                before, during, Callers.paced(callers, rate, update).stopAfter(time), scans, allocated);
    }

    /** Alternates between both kinds of read. Each query makes many, so that the cost of the call does not hide the difference. */
    static Reads reads(Host host, int entries, Duration time) {
        OrdersWithIndex orders = host.bean(OrdersWithIndex.class);
        Timing.requireEqual(
                "The sum of the orders that the index found",
                orders.getMany(0, READS_PER_QUERY, entries),
                orders.lookUpMany(0, READS_PER_QUERY, entries));
        long getNanos = 0;
        long lookUpNanos = 0;
        long reads = 0;
        while (getNanos + lookUpNanos < time.toNanos()) {
            // Different keys, or the second kind would find the rows in the processor's cache.
            long started = System.nanoTime();
            orders.getMany(ThreadLocalRandom.current().nextLong(), READS_PER_QUERY, entries);
            long between = System.nanoTime();
            orders.lookUpMany(ThreadLocalRandom.current().nextLong(), READS_PER_QUERY, entries);
            lookUpNanos += System.nanoTime() - between;
            getNanos += between - started;
            reads += READS_PER_QUERY;
        }
        return new Reads((double) getNanos / reads, (double) lookUpNanos / reads);
    }
}
