package io.raftify.benchmarks.deploy;

import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.deploy.Rollout.Cost;
import io.raftify.benchmarks.harness.Baseline;
import io.raftify.benchmarks.harness.BeanCluster;
import io.raftify.benchmarks.harness.HostProcess;
import io.raftify.benchmarks.harness.Results;
import io.raftify.benchmarks.harness.Settings;
import io.raftify.benchmarks.harness.Side;
import io.raftify.benchmarks.report.Spread;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.ToDoubleFunction;

/** The entry point of {@code benchmarks/run-deploy}. */
public final class DeployBenchmark {

    private static final String USAGE = """
            benchmarks/run-deploy [options]
              --rows A,B    any of throughput, queries, canary, busy, unchanged, changed, busy-changed (all)
              --entries N   in the stored map (10000000)
              --rate N      commands per second during the rollouts of unchanged and changed (500)
              --callers N   concurrent callers on a member (64)
              --rounds N    measurements of each row (4)
              --rollouts N  measurements of the last four rows, which alternate between forward and back (as --rounds)
              --seconds N   length of a measurement, and of the pause after each replaced member (10)
              --warm-up N   seconds of unmeasured load on each cluster; each canary gets half of that (60)
              --jvm OPTION  for the members, after -Xmx256m; repeatable, and -D sets a property
              --work DIR    parent of the run's directory (benchmarks/target/deploy)
            The row busy deploys a build with the same results, under commands of 10 ms at 70% of the capacity.
            The row busy-changed deploys a changed rule under that load.
            With --jvm -Dbenchmarks.snapshot-seconds=7, every snapshot takes that much longer.
            With BENCHMARKS_BASELINE set to a compiled checkout, every row also measures that.
            """;

    private static final List<String> ROWS =
            List.of("throughput", "queries", "canary", "busy", "unchanged", "changed", "busy-changed");
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration PAUSE = Duration.ofSeconds(2);

    /** The commands per second that use 70% of the capacity. */
    private static final int BUSY_RATE = 700 / Payments.COSTLY_MILLIS;

    private final Settings settings;
    private final List<String> rows;
    private final int rate;
    private final int rollouts;
    private final Results table = new Results();

    /** This checkout's cluster, and then the baseline's. */
    private final List<BeanCluster> clusters = new ArrayList<>();

    private DeployBenchmark(Settings settings, List<String> rows, int rate, int rollouts) {
        this.settings = settings;
        this.rows = rows;
        this.rate = rate;
        this.rollouts = rollouts;
    }

    public static void main(String[] arguments) throws Exception {
        if (List.of(arguments).contains("--help")) {
            System.out.print(USAGE);
            return;
        }
        DeployBenchmark benchmark;
        try {
            benchmark = parse(arguments);
        } catch (IllegalArgumentException invalid) {
            System.err.print(invalid.getMessage() + "\n" + USAGE);
            System.exit(2);
            return;
        }
        Locale.setDefault(Locale.ROOT);
        HostProcess.killChildrenAtExit();
        benchmark.table.add(
                "Setup",
                "Java %s, %d cores, %s"
                        .formatted(Runtime.version(), Runtime.getRuntime().availableProcessors(), List.of(arguments)));
        benchmark.run();
    }

    private static DeployBenchmark parse(String[] arguments) {
        List<String> shared = new ArrayList<>(
                List.of("--rounds", "4", "--seconds", "10", "--warm-up", "60", "--work", "benchmarks/target/deploy"));
        List<String> rows = ROWS;
        int rate = 500;
        int rollouts = 0;
        for (int i = 0; i < arguments.length; i += 2) {
            String option = arguments[i];
            if (i + 1 == arguments.length) {
                throw new IllegalArgumentException(option + " needs a value.");
            }
            String value = arguments[i + 1];
            switch (option) {
                case "--rows" -> rows = List.of(value.split(",", -1));
                case "--rate" -> rate = Settings.number(option, value);
                case "--rollouts" -> rollouts = Settings.number(option, value);
                case "--entries", "--callers", "--rounds", "--seconds", "--warm-up", "--jvm", "--work" ->
                    shared.addAll(List.of(option, value));
                default -> throw new IllegalArgumentException("Unknown option " + option + ".");
            }
        }
        if (!ROWS.containsAll(rows)) {
            throw new IllegalArgumentException("--rows accepts only " + ROWS + ".");
        }
        Settings settings = Settings.parse(shared.toArray(String[]::new));
        return new DeployBenchmark(settings, rows, rate, rollouts == 0 ? settings.rounds() : rollouts);
    }

    private void run() throws Exception {
        Baseline baseline = Baseline.fromEnvironment().orElse(null);
        Files.createDirectories(settings.work());
        try {
            start("current", HostProcess.CLASS_PATH);
            if (baseline != null) {
                start("baseline", baseline.replaceRaftifyIn(HostProcess.CLASS_PATH));
            }
            // The rollouts come last, because they replace the processes that are warm.
            if (rows.contains("throughput")) {
                List<Side> sides = clusters.stream()
                        .map(cluster -> {
                            Side.Load load = time -> saturate(cluster, time);
                            return new Side(cluster.name(), load.withCpu(cluster::cpu));
                        })
                        .toList();
                measure("One build", sides, settings.rounds());
                report("One build: commands/s", sides, "%,.0f", Measurement::throughput);
                report("One build: CPU per command of the members, µs", sides, "%.0f", Measurement::cpuMicros);
            }
            if (rows.contains("queries")) {
                List<Side> sides = clusters.stream()
                        .map(cluster -> new Side(
                                cluster.name(),
                                time -> startQueries(cluster).call(host -> host.stopCallersAfter(time))))
                        .toList();
                measure("One build, on a follower", sides, settings.rounds());
                report("One build, on a follower: queries/s", sides, "%,.0f", Measurement::throughput);
            }
            if (rows.contains("canary")) {
                canaries();
            }
            if (rows.contains("busy")) {
                rollouts("Same results at 70% of the capacity", new Builds.Rewritten(), BUSY_RATE, Cost.COSTLY);
            }
            if (rows.contains("unchanged")) {
                rollouts("Same results", new Builds.Refactored(), rate, Cost.CHEAP);
            }
            if (rows.contains("changed")) {
                rollouts("Changed rule", new Builds.Edited(), rate, Cost.CHEAP);
            }
            if (rows.contains("busy-changed")) {
                rollouts("Changed rule at 70% of the capacity", new Builds.Raised(), BUSY_RATE, Cost.COSTLY);
            }
        } finally {
            for (BeanCluster cluster : clusters) {
                cluster.close();
            }
            table.write(settings.work().resolve("results.md"));
        }
    }

    private void start(String name, String classPath) throws Exception {
        BeanCluster cluster = new BeanCluster(
                name,
                Builds.Original.class,
                classPath,
                settings,
                "--raftify.election.timeout=" + ELECTION_TIMEOUT.toMillis() + "ms");
        clusters.add(cluster);
        cluster.start(3);
        cluster.growTo(settings.entries());
        cluster.members().forEach(Rollout::warmUp);
        cluster.leader().run(host -> {
            Integer seconds = Integer.getInteger(SlowSnapshots.PROPERTY);
            if (seconds != null) {
                host.bean(SlowSnapshots.class).delayBy(seconds);
            }
        });
        List<HostProcess> querying = rows.contains("queries") ? List.of(startQueries(cluster)) : List.of();
        saturate(cluster, settings.warmUp());
        querying.forEach(follower -> follower.call(host -> host.stopCallersAfter(Duration.ZERO)));
    }

    /** Starts linearizable queries on a follower, and returns that member. */
    private HostProcess startQueries(BeanCluster cluster) throws Exception {
        int callers = settings.callers();
        int entries = settings.entries();
        HostProcess follower = cluster.follower();
        follower.run(host -> {
            Payments payments = host.bean(Payments.class);
            host.startCallers(
                    callers, () -> payments.balance(ThreadLocalRandom.current().nextInt(entries)));
        });
        return follower;
    }

    private Measurement saturate(BeanCluster cluster, Duration time) throws Exception {
        int callers = settings.callers();
        int entries = settings.entries();
        return cluster.leader().call(host -> {
            host.startCallers(callers, Rollout.payments(host, entries, Cost.CHEAP));
            return host.stopCallersAfter(time);
        });
    }

    private void canaries() throws Exception {
        List<Canary> canaries = new ArrayList<>();
        for (BeanCluster cluster : clusters) {
            canaries.add(Canary.in(cluster, settings));
        }
        canaries("Canary with the same results", canaries, new Builds.Refactored());
        canaries("Canary with a changed rule", canaries, new Builds.Edited());
        for (Canary canary : canaries) {
            canary.remove();
        }
    }

    private void canaries(String row, List<Canary> canaries, Payments build) throws Exception {
        for (Canary canary : canaries) {
            Canary.Sides sides = canary.deploy(build);
            String name = canary.cluster().name();
            measure(row, List.of(sides.alone(), sides.beside()), settings.rounds());
            table.add(
                    row + ": failed queries, " + name,
                    Long.toString(sides.queries().stream()
                            .mapToLong(Measurement::failures)
                            .sum()));
            table.add(
                    row + ": queries/s, " + name,
                    Spread.text(
                            "%,.0f",
                            sides.queries().stream()
                                    .mapToDouble(Measurement::throughput)
                                    .toArray()));
            for (Side side : List.of(sides.alone(), sides.beside())) {
                table.add(row + ": commands/s, " + side.label(), side.spread("%,.0f", Measurement::throughput));
            }
            table.add(
                    row + ": commands beside queries / alone, " + name,
                    sides.beside().over(sides.alone(), Measurement::throughput));
        }
    }

    private void rollouts(String row, Payments next, int perSecond, Cost cost) throws Exception {
        List<Side> sides = new ArrayList<>();
        List<Rollout> all = new ArrayList<>();
        for (BeanCluster cluster : clusters) {
            Rollout rollout = new Rollout(cluster, settings, perSecond, cost, new ArrayList<>());
            all.add(rollout);
            List<Measurement> done = new ArrayList<>();
            sides.add(new Side(
                    cluster.name(), time -> rollout.to(done.size() % 2 == 0 ? next : new Builds.Original()), done));
        }
        measure(row, sides, rollouts);
        report(
                row + ": longest call / election timeout",
                sides,
                "%.2f",
                calls -> calls.micros(100) * 1e3 / ELECTION_TIMEOUT.toNanos());
        report(row + ": p99 in ms", sides, "%.0f", calls -> calls.micros(99) / 1e3);
        report(row + ": seconds, with the pauses", sides, "%.0f", Measurement::seconds);
        for (Rollout rollout : all) {
            double[] seconds = rollout.secondsUntilReady().stream()
                    .mapToDouble(Double::doubleValue)
                    .toArray();
            table.add(
                    row + ": seconds until a member is ready, "
                            + rollout.cluster().name(),
                    Spread.text("%.1f", seconds));
        }
    }

    private void measure(String row, List<Side> sides, int rounds) throws Exception {
        Side.interleave(sides, rounds, settings.time(), PAUSE);
        sides.forEach(side -> table.add(row + ": failed calls, " + side.label(), Long.toString(side.failures())));
    }

    private void report(String name, List<Side> sides, String format, ToDoubleFunction<Measurement> figure) {
        sides.forEach(side -> table.add(name + ", " + side.label(), side.spread(format, figure)));
        if (sides.size() == 2) {
            table.add(name + ", current / baseline", sides.get(0).over(sides.get(1), figure));
        }
    }
}
