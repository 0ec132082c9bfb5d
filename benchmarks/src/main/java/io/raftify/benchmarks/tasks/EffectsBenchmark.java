package io.raftify.benchmarks.tasks;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.LeaderEffect;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.benchmarks.harness.Accounts;
import io.raftify.benchmarks.harness.BeanCluster;
import io.raftify.benchmarks.harness.HostProcess;
import io.raftify.benchmarks.harness.Results;
import io.raftify.benchmarks.harness.Settings;
import io.raftify.benchmarks.report.Spread;
import io.raftify.replication.PendingTimers;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.context.annotation.Import;

/** Measures how fast three members work off a backlog of slow effects. An effect counts when its completion is applied. */
final class EffectsBenchmark implements TaskBenchmarks.Benchmark {

    private static final String TASK = "accounts.notify";
    private static final Duration LATENCY = Duration.ofMillis(200);

    @Import(Receiver.class)
    static class NotifyingAccounts extends Accounts.Stored {

        @ReplicatedCommand("accounts.notify-all")
        public void notifyOwners(long from, long to, @Nullable CommandContext context) {
            for (long id = from; id < to; id++) {
                Objects.requireNonNull(context).schedule(TASK, Long.toString(id), Duration.ZERO);
            }
        }
    }

    static class Receiver {

        @LeaderEffect(value = TASK, concurrency = "${benchmark.concurrency}")
        void notifyOwner(String id) throws InterruptedException {
            Thread.sleep(LATENCY.toMillis());
        }
    }

    private final Settings settings;
    private final List<Integer> concurrencies;

    EffectsBenchmark(Settings settings, List<Integer> concurrencies) {
        this.settings = settings;
        this.concurrencies = concurrencies;
    }

    @Override
    public void run(Results table) throws Exception {
        for (int concurrency : concurrencies) {
            long limit = concurrency * Duration.ofSeconds(1).dividedBy(LATENCY);
            try (BeanCluster cluster = new BeanCluster(
                    "effects-" + concurrency,
                    NotifyingAccounts.class,
                    settings,
                    "--benchmark.concurrency=" + concurrency)) {
                cluster.start(3);
                table.add(
                        "Effects of %d ms per second, concurrency %d (at most %,d)"
                                .formatted(LATENCY.toMillis(), concurrency, limit),
                        Spread.text(measure(cluster.leader(), limit)));
            }
        }
    }

    private double[] measure(HostProcess leader, long limit) throws Exception {
        Duration time = settings.time();
        // Twice what can run in the time, so that the backlog lasts.
        long backlog = 2
                * limit
                * settings.warmUp().plus(time.multipliedBy(settings.rounds())).toSeconds();
        leader.run(host -> host.inBatches(
                0, backlog, (from, to) -> host.bean(NotifyingAccounts.class).notifyOwners(from, to, null)));
        Thread.sleep(settings.warmUp().toMillis());
        double[] rates = new double[settings.rounds()];
        for (int round = 0; round < rates.length; round++) {
            rates[round] = leader.call(host -> rate(host.bean(PendingTimers.class), time));
        }
        return rates;
    }

    private static double rate(PendingTimers timers, Duration time) throws InterruptedException {
        int before = timers.size();
        long started = System.nanoTime();
        Thread.sleep(time.toMillis());
        int after = timers.size();
        if (after == 0) {
            throw new IllegalStateException("The backlog ran out during a measurement. Raise --warm-up.");
        }
        return (before - after) * 1e9 / (System.nanoTime() - started);
    }
}
