package io.raftify.benchmarks.stored;

import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.harness.Settings;
import io.raftify.benchmarks.harness.Timing;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.util.FileSystemUtils;

/**
 * Measures scans, indexes and maintenance at several sizes of a stored map. Each size is loaded once, on top of the previous one, and
 * the parts run on copies of that data directory.
 */
final class OperationsBenchmark {

    private final OperationSettings settings;
    private final Settings shared;
    private final Path data;

    OperationsBenchmark(OperationSettings settings) {
        this.settings = settings;
        this.shared = settings.shared();
        this.data = Objects.requireNonNullElse(settings.data(), shared.work().resolve("loaded"));
    }

    void run() throws Exception {
        Files.createDirectories(shared.work());
        Files.createDirectories(data);
        Dump dump = settings.includes("dump")
                ? new Dump(settings.cli(), shared.work().resolve("dump.log"))
                : null;
        SizeTable table = new SizeTable(settings.sizes());
        long started = System.nanoTime();
        try {
            Path loaded = null;
            for (int entries : settings.sizes()) {
                SizeTable.Column column = table.new Column(entries);
                if (settings.includes("convert")) {
                    convert(column, CustomersWithPhone.class, "another component");
                    convert(column, CustomersWithAddedPhone.class, "an @Added component");
                }
                if (settings.onlyConverts()) {
                    continue;
                }
                loaded = load(loaded, column);
                if (dump != null) {
                    column.addPerEntry("Dump", dump.of(loaded, entries));
                }
                if (settings.includes("scan", "p99", "rewrite", "drain", "compact")) {
                    passes(loaded, column);
                }
                if (settings.includes("build", "lookup", "writes")) {
                    indexes(loaded, column);
                }
            }
        } finally {
            table.write(
                    shared.work().resolve("results.md"),
                    "Java %s, %d cores, one member with -Xmx256m %s, %d callers, measurements of %d s after %d s, %.0f s in all"
                            .formatted(
                                    Runtime.version(),
                                    Runtime.getRuntime().availableProcessors(),
                                    shared.jvmOptions(),
                                    shared.callers(),
                                    shared.time().toSeconds(),
                                    shared.warmUp().toSeconds(),
                                    (System.nanoTime() - started) / 1e9));
            if (settings.data() == null) {
                FileSystemUtils.deleteRecursively(data);
            }
        }
    }

    private Path load(@Nullable Path smaller, SizeTable.Column column) throws Exception {
        int entries = column.entries();
        Path loaded = data.resolve("orders-" + entries);
        if (Files.notExists(loaded)) {
            try (OrdersMember member = new OrdersMember(shared, smaller)) {
                member.start(Orders.class);
                column.addPerEntry("Load, ascending keys", member.call(host -> {
                    Orders orders = host.bean(Orders.class);
                    int present = orders.size();
                    long started = System.nanoTime();
                    host.inBatches(present, entries, orders::fill);
                    Timing.requireEqual("The size after the load", entries, orders.size());
                    return Timing.since(started, entries - present);
                }));
                member.saveTo(loaded);
            }
        }
        return loaded;
    }

    /** Compares a restart with the start of a version whose value record has another component. */
    private void convert(SizeTable.Column column, Class<? extends Customers<?>> version, String change)
            throws Exception {
        int entries = column.entries();
        try (OrdersMember member = new OrdersMember(shared, null)) {
            member.start(OriginalCustomers.class);
            member.run(host -> host.inBatches(0, entries, host.bean(OriginalCustomers.class)::fill));
            long plainStart = member.start(OriginalCustomers.class);
            long added = member.start(version) - plainStart;
            int converted = member.call(host -> host.bean(version).size());
            Timing.requireEqual("The size after the conversion", entries, converted);
            column.addPerEntry("A record with " + change + ", as the added start time", new Timing(entries, added));
            column.add("A record with " + change + ", entries per second", entries * 1e9 / added);
        }
    }

    private void passes(Path loaded, SizeTable.Column column) throws Exception {
        int entries = column.entries();
        try (OrdersMember member = new OrdersMember(shared, loaded)) {
            member.start(Orders.class);
            if (settings.includes("scan")) {
                column.addPerEntry("Snapshot scan", member.call(host -> OrderPasses.scan(host, entries)));
            }
            if (settings.includes("p99")) {
                besideScan(member, column);
            }
            if (settings.includes("rewrite")) {
                column.addPerEntry("Bulk rewrite", member.call(host -> OrderPasses.rewrite(host, entries)));
            }
            if (settings.includes("drain", "compact")) {
                column.addPerEntry("Drain with pollFirstEntry", member.call(host -> OrderPasses.drain(host, entries)));
            }
            if (settings.includes("compact")) {
                column.addPerEntry("Compaction after the drain", member.call(OrderPasses::compact));
            }
        }
    }

    private void besideScan(OrdersMember member, SizeTable.Column column) throws Exception {
        int entries = column.entries();
        int callers = shared.callers();
        int rate = settings.rate();
        Duration warmUp = shared.warmUp();
        Duration time = shared.time();
        OrderLoads.BesideScan result =
                member.call(host -> OrderLoads.besideScan(host, entries, callers, rate, warmUp, time));
        String commands = "p99 of %,d commands/s ".formatted(rate);
        double before = addP99(column, commands + "before the scan, ms", result.before());
        double during = addP99(column, commands + "during the scan, ms", result.during());
        double after = addP99(column, commands + "after the scan, ms", result.after());
        column.add("p99 during the scan / the lower idle p99 (target: at most 2)", during / Math.min(before, after));
        column.addPerEntry("Snapshot scan beside commands", result.scans());
        column.add(
                "Allocation of that scan, bytes per entry",
                (double) result.allocated() / result.scans().entries());
    }

    private static double addP99(SizeTable.Column column, String figure, Measurement calls) {
        double millis = succeeded(calls).micros(99) / 1e3;
        column.add(figure, millis, "median %.2f, max %.0f".formatted(calls.micros(50) / 1e3, calls.micros(100) / 1e3));
        return millis;
    }

    private static Measurement succeeded(Measurement calls) {
        if (calls.failures() > 0) {
            throw new IllegalStateException(calls.failures() + " calls failed, the last with " + calls.note());
        }
        return calls;
    }

    private void indexes(Path loaded, SizeTable.Column column) throws Exception {
        int entries = column.entries();
        long plainStart;
        List<Double> plainRates;
        try (OrdersMember member = new OrdersMember(shared, loaded)) {
            plainStart = member.start(Orders.class);
            plainRates = writes(member, column, "0 indexes", List.of());
        }
        try (OrdersMember member = new OrdersMember(shared, loaded)) {
            column.addPerEntry(
                    "Index build, as the added start time",
                    new Timing(entries, member.start(OrdersWithIndex.class) - plainStart));
            if (settings.includes("lookup")) {
                Duration time = shared.time().dividedBy(2);
                member.call(host -> OrderLoads.reads(host, entries, time));
                OrderLoads.Reads reads = member.call(host -> OrderLoads.reads(host, entries, time));
                column.add("get, microseconds", reads.getNanos() / 1e3);
                column.add("Index lookup, microseconds", reads.lookUpNanos() / 1e3);
                column.add("Index lookup / get (target: at most 3)", reads.lookUpNanos() / reads.getNanos());
            }
            if (settings.includes("writes")) {
                writes(member, column, "1 index", plainRates);
                member.start(OrdersWithThreeIndexes.class);
                writes(member, column, "3 indexes", plainRates);
            }
        }
    }

    /** Returns the rates of updates and of inserts. */
    private List<Double> writes(OrdersMember member, SizeTable.Column column, String indexes, List<Double> plainRates)
            throws Exception {
        if (!settings.includes("writes")) {
            return List.of();
        }
        int entries = column.entries();
        int callers = shared.callers();
        Duration warmUp = shared.warmUp();
        Duration time = shared.time();
        List<Double> rates = List.of(
                succeeded(member.call(host -> OrderLoads.updates(host, entries, callers, warmUp, time)))
                        .throughput(),
                succeeded(member.call(host -> OrderLoads.inserts(host, callers, warmUp.dividedBy(2), time)))
                        .throughput());
        List<String> kinds = List.of("Updates of uniform keys", "Inserts of ascending keys");
        for (int i = 0; i < rates.size(); i++) {
            String figure = kinds.get(i) + " with " + indexes;
            column.add(figure + ", per second", rates.get(i));
            if (!plainRates.isEmpty()) {
                String target = indexes.equals("1 index") ? " (target: at least 0.5)" : "";
                column.add(figure + " / with none" + target, rates.get(i) / plainRates.get(i));
            }
        }
        return rates;
    }
}
