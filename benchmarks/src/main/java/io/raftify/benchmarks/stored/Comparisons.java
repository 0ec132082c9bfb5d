package io.raftify.benchmarks.stored;

import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.harness.Accounts;
import io.raftify.benchmarks.harness.BeanCluster;
import io.raftify.benchmarks.harness.Results;
import io.raftify.benchmarks.harness.Settings;
import io.raftify.benchmarks.harness.Target;
import io.raftify.benchmarks.harness.Workload;
import io.raftify.benchmarks.harness.Workload.Write;
import io.raftify.benchmarks.peers.EtcdCluster;
import io.raftify.benchmarks.report.Spread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** The rows that are ratios of throughput or latency. Both sides of a ratio come from the same round. */
final class Comparisons {

    private record Side(Target target, Workload workload) {

        String label() {
            return target.name() + " " + workload.label();
        }
    }

    private record Ratio(String figure, ToDoubleFunction<Measurement> value, Side above, Side below) {}

    private final Settings settings;
    private final Target stored;
    private final List<Ratio> ratios = new ArrayList<>();
    private final Map<Side, List<Measurement>> results = new LinkedHashMap<>();

    Comparisons(Settings settings, Target stored) {
        this.settings = settings;
        this.stored = stored;
    }

    void run(Results table) throws Exception {
        try (BeanCluster heap = new BeanCluster("heap", Accounts.InHeap.class, settings);
                EtcdCluster etcd = new EtcdCluster(settings)) {
            if (settings.rows().contains("throughput") || settings.rows().contains("p99")) {
                heap.start(3);
                heap.growTo(1_000);
                compareWithHeap(heap);
            }
            if (settings.rows().contains("etcd")) {
                if (EtcdCluster.isInstalled()) {
                    etcd.start();
                    compareWithEtcd(etcd);
                } else {
                    table.add("etcd", "skipped: not on PATH");
                }
            }
            measure();
        }
        report(table);
    }

    private void compareWithHeap(Target heap) {
        Side below = side(heap, Write.READ_MODIFY_WRITE, false);
        for (boolean skewed : List.of(true, false)) {
            Side above = side(stored, Write.READ_MODIFY_WRITE, skewed);
            compare("Throughput", Measurement::throughput, above, below);
            compare("p99 latency", result -> result.micros(99), above, below);
        }
    }

    private void compareWithEtcd(Target etcd) {
        for (Write write : List.of(Write.PUT, Write.READ_MODIFY_WRITE)) {
            for (boolean skewed : List.of(true, false)) {
                // Uniform keys give etcd the fewest conflicts.
                compare("Throughput", Measurement::throughput, side(stored, write, skewed), side(etcd, write, false));
            }
        }
    }

    private Side side(Target target, Write write, boolean skewed) {
        return new Side(target, new Workload(write, skewed, settings.callers()));
    }

    private void compare(String figure, ToDoubleFunction<Measurement> value, Side above, Side below) {
        ratios.add(new Ratio(figure, value, above, below));
        results.putIfAbsent(above, new ArrayList<>());
        results.putIfAbsent(below, new ArrayList<>());
    }

    private void measure() throws Exception {
        List<Side> sides = new ArrayList<>(results.keySet());
        for (Side side : sides) {
            print("warm-up", side, side.target().measure(side.workload(), warmUp(side)));
        }
        for (int round = 1; round <= settings.rounds(); round++) {
            Collections.reverse(sides);
            for (Side side : sides) {
                settle();
                Duration time = side.workload().callers() == 1 ? settings.time().dividedBy(5) : settings.time();
                side.target().prepare(side.workload(), time);
                Measurement result = side.target().measure(side.workload(), time);
                resultsOf(side).add(result);
                print("round " + round, side, result);
            }
        }
    }

    /** On few cores, the JIT compiler needs minutes under full load. A cluster's concurrent workloads share that time. */
    private Duration warmUp(Side side) {
        if (side.target() instanceof EtcdCluster || side.workload().callers() == 1) {
            return settings.time().dividedBy(3);
        }
        return settings.warmUp()
                .dividedBy(results.keySet().stream()
                        .filter(other -> other.target().equals(side.target())
                                && other.workload().callers() > 1)
                        .count());
    }

    /** Waits up to 20 seconds for background work, such as a checkpoint, that would slow down the next contender. */
    private void settle() throws InterruptedException {
        for (int attempt = 0; attempt < 80; attempt++) {
            long before = cpuMillis();
            Thread.sleep(250);
            if (cpuMillis() - before < 60) {
                return;
            }
        }
    }

    private long cpuMillis() {
        return results.keySet().stream()
                .map(Side::target)
                .distinct()
                .mapToLong(target -> target.cpu().toMillis())
                .sum();
    }

    private static void print(String round, Side side, Measurement result) {
        System.out.printf("%s, %s: %s%n", round, side.label(), Results.describe(result));
    }

    private List<Measurement> resultsOf(Side side) {
        return Objects.requireNonNull(results.get(side));
    }

    private void report(Results table) {
        results.forEach((side, rounds) -> table.add(
                "Thousand calls/s: " + side.label(),
                Spread.text(rounds.stream()
                                .mapToDouble(round -> round.throughput() / 1_000)
                                .toArray()) + ", "
                        + rounds.stream().mapToLong(Measurement::failures).sum() + " failed"));
        for (Ratio ratio : ratios) {
            double[] values = IntStream.range(0, settings.rounds())
                    .mapToDouble(round -> ratio.value()
                                    .applyAsDouble(resultsOf(ratio.above()).get(round))
                            / ratio.value()
                                    .applyAsDouble(resultsOf(ratio.below()).get(round)))
                    .toArray();
            table.add(
                    ratio.figure() + ": " + ratio.above().label() + " / "
                            + ratio.below().label(),
                    Spread.text(values));
        }
    }
}
