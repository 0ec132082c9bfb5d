package io.raftify.benchmarks.shop;

import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.harness.Await;
import io.raftify.benchmarks.harness.Baseline;
import io.raftify.benchmarks.harness.BeanCluster;
import io.raftify.benchmarks.harness.Host;
import io.raftify.benchmarks.harness.HostProcess;
import io.raftify.benchmarks.harness.Settings;
import io.raftify.benchmarks.harness.Timing;
import io.raftify.benchmarks.shop.app.Bank;
import io.raftify.benchmarks.shop.app.JournalBank;
import io.raftify.benchmarks.shop.app.TransfersTable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** Transfers on three members, with or without a journal. Callers run in the leader's process. */
final class BeanBank implements ShopSystem {

    /** The share of the measured rate at which the delay of the entries is measured. */
    private static final double USUAL_LOAD = 0.7;

    private final String name;
    private final @Nullable Baseline baseline;
    private final Settings settings;
    private final @Nullable PostgresBank receiver;
    private final List<Measurement> rounds = new ArrayList<>();
    private @Nullable BeanCluster cluster;
    private String delays = "not measured";

    /** @param receiver must be started first; null for a bank without a journal */
    BeanBank(String name, @Nullable Baseline baseline, Settings settings, @Nullable PostgresBank receiver) {
        this.name = name;
        this.baseline = baseline;
        this.settings = settings;
        this.receiver = receiver;
    }

    /** A cluster whose journal goes to the database at this URL. */
    static BeanCluster withJournal(String url, @Nullable Baseline baseline, Settings settings) {
        List<String> properties = new ArrayList<>(BeanShop.PROPERTIES);
        properties.add("--" + TransfersTable.URL + "=" + url);
        return new BeanCluster(
                buildOf(baseline) + "-journal",
                JournalBank.class,
                HostProcess.starterClassPath(baseline),
                settings,
                properties.toArray(String[]::new));
    }

    private static String buildOf(@Nullable Baseline baseline) {
        return baseline == null ? "bean" : "baseline";
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public List<Job> jobs() {
        return List.of(Job.TRANSFER);
    }

    @Override
    public void start() throws Exception {
        cluster = receiver != null
                ? withJournal(
                        receiver.createJournalSchema(buildOf(baseline)) + "&reWriteBatchedInserts=true",
                        baseline,
                        settings)
                : new BeanCluster(
                        buildOf(baseline) + "-bank",
                        Bank.class,
                        HostProcess.starterClassPath(baseline),
                        settings,
                        BeanShop.PROPERTIES.toArray(String[]::new));
        cluster().start(3);
        cluster().upgradeFormat();
    }

    private BeanCluster cluster() {
        return Objects.requireNonNull(cluster);
    }

    @Override
    public void warmUp() throws Exception {
        alternateJobs(BeanShop.WARM_UP_SNAPSHOTS, settings.warmUp(), settings.time());
        rounds.clear();
    }

    /** A round lasts from one snapshot to the next, and then until the database has all entries. */
    @Override
    public Measurement run(Job job, Duration time) throws Exception {
        int callers = settings.callers();
        int accounts = settings.entries();
        boolean hasJournal = receiver != null;
        HostProcess leader = cluster().leader();
        Measurement round = cluster().profile(job.name(), () -> {
            Snapshots snapshots = new Snapshots(cluster());
            leader.run(host -> host.startCallers(callers, randomTransfer(host, accounts)));
            snapshots.awaitNext();
            return leader.call(host -> {
                Measurement calls = host.stopCallersAfter(Duration.ZERO);
                return hasJournal ? untilSent(host, calls) : calls;
            });
        });
        rounds.add(round);
        return round;
    }

    private static Runnable randomTransfer(Host host, int accounts) {
        Bank bank = host.bean(Bank.class);
        return () -> bank.transfer(Bank.Transfer.random(accounts), null);
    }

    private static Measurement untilSent(Host host, Measurement calls) throws Exception {
        long started = System.nanoTime();
        JournalBank.Transfers journal = host.bean(JournalBank.Transfers.class);
        Await.until("the entries to be sent", () -> journal.unsent() == 0);
        double seconds = calls.seconds() + (System.nanoTime() - started) / 1e9;
        return new Measurement(
                calls.latencies(), seconds, calls.operations(), calls.failures(), calls.cpuMicros(), calls.note());
    }

    @Override
    public void afterRounds() throws Exception {
        if (receiver == null) {
            return;
        }
        double capacity =
                rounds.stream().mapToDouble(Measurement::throughput).average().orElseThrow();
        int rate = (int) (USUAL_LOAD * capacity);
        int callers = settings.callers();
        int accounts = settings.entries();
        Duration time = settings.time().multipliedBy(settings.rounds());
        Histogram millis = cluster().leader().call(host -> {
            TransfersTable table = host.bean(TransfersTable.class);
            var unused = table.takeDelays();
            host.startPacedCallers(callers, rate, randomTransfer(host, accounts));
            untilSent(host, host.stopCallersAfter(time));
            return table.takeDelays();
        });
        delays = "median %d ms, p99 %d ms, max %d ms, at %,d calls/s"
                .formatted(
                        millis.getValueAtPercentile(50), millis.getValueAtPercentile(99), millis.getMaxValue(), rate);
    }

    /** The time from a command until the database has committed its entry. */
    String delays() {
        return delays;
    }

    @Override
    public Duration cpu() {
        return cluster().cpu();
    }

    @Override
    public void audit() {
        for (HostProcess member : cluster().members()) {
            Timing.requireEqual(
                    "The total", 0, member.call(host -> host.bean(Bank.class).total()));
            if (receiver != null) {
                Timing.requireEqual(
                        "The credit by the database's entries",
                        member.call(host -> host.bean(Bank.class).credit()),
                        receiver.creditBy(buildOf(baseline) + ".journal_transfers"));
            }
        }
    }

    @Override
    public void close() throws IOException {
        if (cluster != null) {
            cluster.close();
        }
    }
}
