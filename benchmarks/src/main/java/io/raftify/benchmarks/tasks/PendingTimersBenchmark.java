package io.raftify.benchmarks.tasks;

import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.harness.Await;
import io.raftify.benchmarks.harness.BeanCluster;
import io.raftify.benchmarks.harness.Host;
import io.raftify.benchmarks.harness.HostProcess;
import io.raftify.benchmarks.harness.Results;
import io.raftify.benchmarks.harness.Settings;
import io.raftify.benchmarks.report.Spread;
import io.raftify.replication.PendingTimers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Compares a cluster that has a pending timer for each entry of a large stored map with an empty one, and then lets entries expire. */
final class PendingTimersBenchmark implements TaskBenchmarks.Benchmark {

    private static final int LOAD_STEP = 1_000_000;

    /** A batch that timed out would be applied again, and distort the load time. */
    private static final String PATIENT = "--raftify.proposal.timeout=60s";

    private enum Command {
        PLAIN("A plain command"),
        SET_TIMER("A command that sets a timer");

        private final String label;

        Command(String label) {
            this.label = label;
        }
    }

    private final Settings settings;
    private final int expiring;
    private final BeanCluster full;
    private final BeanCluster empty;

    /** How many of the timers that commands have set in the empty cluster are cancelled. */
    private long cancelled;

    PendingTimersBenchmark(Settings settings, int expiring) {
        this.settings = settings;
        this.expiring = expiring;
        this.full = new BeanCluster("timers", ExpiringAccounts.class, settings, PATIENT);
        this.empty = new BeanCluster("empty", ExpiringAccounts.class, settings, PATIENT);
    }

    @Override
    public void run(Results table) throws Exception {
        try (full) {
            full.start(3);
            double seconds = load();
            table.add(
                    "Load %,d entries with a timer each".formatted(settings.entries()),
                    "%.0f s, %,.0f per second".formatted(seconds, settings.entries() / seconds));
            table.add("Tables of one member, with the entries", "%,d MB".formatted(tableBytes() / 1_000_000));
            table.add(
                    "Live heap of the leader", "%,d MB".formatted(full.leader().call(Host::liveHeap) / 1_000_000));
            try (empty) {
                empty.start(3);
                for (Command command : Command.values()) {
                    compare(command, table);
                }
            }
            // A timer that moves costs more than a new one.
            Duration notice = Duration.ofSeconds(2 + (long) (3 * seconds * expiring / settings.entries()));
            table.add("Expiry of %,d entries".formatted(expiring), "%,.0f per second".formatted(expire(notice)));
        }
    }

    /** Returns the seconds until every member has the rows in its table file. */
    private double load() throws Exception {
        long started = System.nanoTime();
        for (long next = 0; next < settings.entries(); next += LOAD_STEP) {
            long first = next;
            long end = Math.min(settings.entries(), first + LOAD_STEP);
            full.leader()
                    .run(host -> host.inBatches(
                            first, end, (from, to) -> accounts(host).open(from, to, null)));
            System.out.printf("%,d timers after %.0f s%n", end, (System.nanoTime() - started) / 1e9);
        }
        settle(full);
        requirePending(full, settings.entries());
        return (System.nanoTime() - started) / 1e9;
    }

    private long tableBytes() throws IOException {
        try (Stream<Path> files = Files.list(full.directory(0).resolve("tables"))) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        }
    }

    private void compare(Command command, Results table) throws Exception {
        for (BeanCluster cluster : List.of(full, empty)) {
            call(cluster, command, settings.warmUp().dividedBy(Command.values().length));
            reset(cluster);
        }
        double[] with = new double[settings.rounds()];
        double[] without = new double[settings.rounds()];
        double[] ratios = new double[settings.rounds()];
        for (int round = 0; round < ratios.length; round++) {
            // Alternating the order cancels out drift.
            if (round % 2 == 0) {
                with[round] = measure(full, command);
                without[round] = measure(empty, command);
            } else {
                without[round] = measure(empty, command);
                with[round] = measure(full, command);
            }
            ratios[round] = with[round] / without[round];
        }
        table.add(command.label + ", per second without pending timers", Spread.text(without));
        table.add("The same with %,d".formatted(settings.entries()), Spread.text(with));
        table.add("Ratio", Spread.text(ratios));
    }

    private double measure(BeanCluster cluster, Command command) throws Exception {
        // Otherwise the measurement would begin just after a checkpoint, and pay for too few.
        call(cluster, command, settings.time().dividedBy(2));
        Measurement result = call(cluster, command, settings.time());
        System.out.printf("%s, %s: %s%n", command.label, cluster.name(), Results.describe(result));
        reset(cluster);
        return result.throughput();
    }

    private Measurement call(BeanCluster cluster, Command command, Duration time) throws Exception {
        int callers = settings.callers();
        int entries = settings.entries();
        return cluster.leader().call(host -> {
            ExpiringAccounts accounts = accounts(host);
            host.startCallers(
                    callers, command == Command.PLAIN ? accounts::count : () -> accounts.setTimer(entries, null));
            return host.stopCallersAfter(time);
        });
    }

    /** Returns the empty cluster to no timers, and finishes the background work that would slow down the other cluster. */
    private void reset(BeanCluster cluster) throws Exception {
        if (cluster.equals(empty)) {
            long first = cancelled;
            int entries = settings.entries();
            cancelled = cluster.leader().call(host -> {
                long end = accounts(host).timersSet();
                host.inBatches(first, end, (from, to) -> accounts(host).cancelTimers(from, to, entries, null));
                return end;
            });
            requirePending(cluster, 0);
        }
        settle(cluster);
    }

    /** Returns the entries per second, from the moment at which all their timers are due. */
    private double expire(Duration notice) throws Exception {
        int count = expiring;
        int remaining = settings.entries() - count;
        return full.leader().call(host -> {
            Instant due = host.node().clusterTime().plus(notice);
            host.inBatches(0, count, (from, to) -> accounts(host).expireAt(from, to, due, null));
            Await.until("the entries to expire", () -> accounts(host).size() == remaining);
            return count
                    * 1e9
                    / Duration.between(due, host.node().clusterTime()).toNanos();
        });
    }

    private static void settle(BeanCluster cluster) throws Exception {
        for (HostProcess member : cluster.members()) {
            member.awaitServing();
            member.run(host -> host.node().snapshot().get(Await.LIMIT.toSeconds(), TimeUnit.SECONDS));
        }
    }

    private static void requirePending(BeanCluster cluster, int expected) throws Exception {
        for (HostProcess member : cluster.members()) {
            member.awaitServing();
            int pending = member.call(host -> host.bean(PendingTimers.class).size());
            if (pending != expected) {
                throw new IllegalStateException("A member has " + pending + " timers instead of " + expected + ".");
            }
        }
    }

    private static ExpiringAccounts accounts(Host host) {
        return host.bean(ExpiringAccounts.class);
    }
}
