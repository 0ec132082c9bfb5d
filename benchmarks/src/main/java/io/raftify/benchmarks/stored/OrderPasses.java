package io.raftify.benchmarks.stored;

import io.raftify.benchmarks.harness.Await;
import io.raftify.benchmarks.harness.Host;
import io.raftify.benchmarks.harness.Timing;
import io.raftify.node.CompactionReport;
import io.raftify.replication.BulkProgress;
import java.time.Duration;

/** Operations that visit many entries of {@link Orders}. They run in the member's process, and check their own result. */
final class OrderPasses {

    private static final int WARM_UP_ENTRIES = 100_000;
    private static final int ENTRIES_PER_COMMAND = 5_000;

    private OrderPasses() {}

    /** The range has the lowest 40 % of the keys. Removing more than half would start an automatic compaction. */
    private static int rangeEnd(int entries) {
        return entries / 5 * 2;
    }

    static void warmUpScan(Orders orders, int entries) {
        for (int i = 0; i < 10; i++) {
            orders.cents(Math.min(entries, WARM_UP_ENTRIES));
        }
    }

    /** Repeats whole scans until the time has passed. */
    static Timing scanFor(Orders orders, int entries, Duration time) {
        long started = System.nanoTime();
        long scanned = 0;
        do {
            Timing.requireEqual("The sum of a scan", entries, orders.cents(entries));
            scanned += entries;
        } while (System.nanoTime() - started < time.toNanos());
        return Timing.since(started, scanned);
    }

    static Timing scan(Host host, int entries) {
        Orders orders = host.bean(Orders.class);
        warmUpScan(orders, entries);
        return scanFor(orders, entries, Duration.ofSeconds(2));
    }

    /** Changes the entries of the range. Its beginning is the warm-up. */
    static Timing rewrite(Host host, int entries) throws Exception {
        Orders orders = host.bean(Orders.class);
        int end = rangeEnd(entries);
        int warmUpEntries = Math.min(end / 5, WARM_UP_ENTRIES);
        orders.startRewrite(end, null);
        Await.until("the rewrite to begin", () -> orders.rewriteProgress().entries() >= warmUpEntries);
        long visited = orders.rewriteProgress().entries();
        long started = System.nanoTime();
        Await.until("the rewrite to end", () -> orders.rewriteProgress().state() != BulkProgress.State.RUNNING);
        Timing timing = Timing.since(started, end - visited);
        Timing.requireEqual(
                "The number of rewritten entries", end, orders.rewriteProgress().entries());
        Timing.requireEqual("The sum after the rewrite", 2L * warmUpEntries, orders.cents(warmUpEntries));
        return timing;
    }

    /** Removes the entries of the range except the first. Its beginning is the warm-up. */
    static Timing drain(Host host, int entries) {
        Orders orders = host.bean(Orders.class);
        int end = rangeEnd(entries);
        int warmUpEnd = Math.min(end / 5, WARM_UP_ENTRIES);
        drainBelow(orders, warmUpEnd);
        long started = System.nanoTime();
        Timing timing = Timing.since(started, drainBelow(orders, end));
        Timing.requireEqual("The size after the drain", entries - end + 1, orders.size());
        return timing;
    }

    private static long drainBelow(Orders orders, long end) {
        long total = 0;
        for (int removed; (removed = orders.drain(end, ENTRIES_PER_COMMAND)) > 0; ) {
            total += removed;
        }
        return total;
    }

    /** Counts the entries that remain, because those are copied. */
    static Timing compact(Host host) {
        int entries = host.bean(Orders.class).size();
        long started = System.nanoTime();
        CompactionReport.DirectorySize size =
                host.node().compact(Await.LIMIT).join().members().get(0);
        Timing timing = Timing.since(started, entries);
        if (size.bytesAfter() >= size.bytesBefore()) {
            throw new IllegalStateException("The compaction returned no disk space: " + size);
        }
        return timing;
    }
}
