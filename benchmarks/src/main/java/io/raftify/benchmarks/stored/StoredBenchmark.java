package io.raftify.benchmarks.stored;

import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.harness.Accounts;
import io.raftify.benchmarks.harness.Await;
import io.raftify.benchmarks.harness.BeanCluster;
import io.raftify.benchmarks.harness.ChildJvm;
import io.raftify.benchmarks.harness.Host;
import io.raftify.benchmarks.harness.HostProcess;
import io.raftify.benchmarks.harness.Results;
import io.raftify.benchmarks.harness.Settings;
import io.raftify.benchmarks.harness.Workload;
import io.raftify.benchmarks.report.Spread;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * The entry point of {@code benchmarks/run-stored}.
 *
 * <p>{@code --rows etcd} compares stored maps with etcd. {@code operations} measures one member as follows:
 *
 * <ul>
 *   <li>For the latency, commands overwrite uniformly distributed keys at a fixed rate, and a command's latency counts
 *       from when it was due. The idle figure is the lower of those before and after the scan. A scan holds no lock,
 *       but allocates about 800 bytes per entry.
 *   <li>{@code get} and the index lookup read uniformly distributed entries, 5,000 in a query, so their figures exclude
 *       the cost of a call.
 *   <li>The bulk change and the removal cover the lowest 40% of the keys, and the removal leaves the first entry. The
 *       compaction follows it.
 *   <li>The index build is the time that the first index adds to a start.
 *   <li>{@code --parts writes --warm-up 120 --seconds 30} measures the write rates with 0, 1 and 3 indexes. Shorter
 *       runs give only noise.
 *   <li>{@code --data DIR} keeps the loaded entries, so that a later run of single parts starts at once.
 * </ul>
 */
public final class StoredBenchmark {

    private static final String USAGE = Settings.USAGE + "\n" + OperationSettings.USAGE;

    private interface Run {
        void run() throws Exception;
    }

    private final Settings settings;
    private final BeanCluster stored;
    private final Workload writes;
    private final Results table = new Results();

    private StoredBenchmark(Settings settings) {
        this.settings = settings;
        this.stored = new BeanCluster("stored", Accounts.Stored.class, settings);
        this.writes = new Workload(Workload.Write.READ_MODIFY_WRITE, true, settings.callers());
    }

    public static void main(String[] arguments) throws Exception {
        if (List.of(arguments).contains("--help")) {
            System.out.print(USAGE);
            return;
        }
        Run run;
        try {
            run = arguments.length > 0 && arguments[0].equals("operations")
                    ? new OperationsBenchmark(
                            OperationSettings.parse(Arrays.copyOfRange(arguments, 1, arguments.length)))::run
                    : new StoredBenchmark(Settings.parse(arguments))::run;
        } catch (IllegalArgumentException invalid) {
            System.err.print(invalid.getMessage() + "\n" + USAGE);
            System.exit(2);
            return;
        }
        Locale.setDefault(Locale.ROOT);
        HostProcess.killChildrenAtExit();
        run.run();
    }

    private void run() throws Exception {
        Files.createDirectories(settings.work());
        table.add(
                "Setup",
                "Java %s, %d cores, %s"
                        .formatted(Runtime.version(), Runtime.getRuntime().availableProcessors(), settings));
        try (stored) {
            if (settings.growth()) {
                Growth.run(settings, stored, table);
                return;
            }
            stored.start(3);
            stored.profile("load", () -> {
                stored.growTo(settings.entries());
                return true;
            });
            new Comparisons(settings, stored).run(table);
            if (settings.rows().contains("keys")) {
                table.add("Retry with an idempotency key", stored.profile("keys", this::retry));
            }
            if (settings.rows().contains("start")) {
                start();
            }
            if (settings.rows().contains("join")) {
                table.add("New member under " + writes.label(), stored.profile("join", this::join));
            }
        } finally {
            table.write(settings.work().resolve("results.md"));
        }
    }

    private String retry() throws Exception {
        UUID key = UUID.randomUUID();
        ChildJvm.Task<Host, Long> call = host -> host.accounts().keyed(key).join();
        long first = stored.leader().call(call);
        long started = System.nanoTime();
        long succeeded = 0;
        long failed = 0;
        while (succeeded < settings.keyedCalls()) {
            int batch = (int) Math.min(100_000, settings.keyedCalls() - succeeded);
            long accepted = stored.leader().call(host -> host.callWithNewKeys(batch));
            succeeded += accepted;
            failed += batch - accepted;
            System.out.printf("%,d keyed calls, %,d failed%n", succeeded, failed);
            if (accepted == 0) {
                break;
            }
        }
        double seconds = (System.nanoTime() - started) / 1e9;
        long second = stored.leader().call(call);
        return "applied %s after %,d other keyed calls (%,.0f calls/s, %,d failed)"
                .formatted(second == first ? "once" : "TWICE", succeeded, succeeded / seconds, failed);
    }

    private void start() throws Exception {
        double[] seconds = new double[settings.rounds()];
        double[] ratios = new double[settings.rounds()];
        try (BeanCluster empty = new BeanCluster("empty", Accounts.Stored.class, settings)) {
            empty.start(3);
            for (int round = 0; round < settings.rounds(); round++) {
                seconds[round] = stored.restart(true);
                ratios[round] = seconds[round] / empty.restart(true);
            }
        }
        table.add("Start to first answer after a shutdown, seconds", Spread.text(seconds));
        table.add("The same / an empty member", Spread.text(ratios));
        stored.measure(writes, settings.time());
        table.add("Start to first answer after writes and a kill, seconds", "%.2f".formatted(stored.restart(false)));
    }

    private String join() throws Exception {
        // Otherwise the new member could replay the few commands that generated the entries.
        stored.leader().run(host -> host.node().snapshot().get(Await.LIMIT.toSeconds(), TimeUnit.SECONDS));
        HostProcess leader = stored.startCallers(writes);
        long started = System.nanoTime();
        HostProcess member = stored.join();
        double seconds = (System.nanoTime() - started) / 1e9;
        Measurement calls = leader.call(host -> host.stopCallersAfter(Duration.ZERO));
        ChildJvm.Task<Host, List<Long>> sample =
                host -> List.of((long) host.accounts().size(), host.accounts().balance(0));
        if (!member.call(sample).equals(leader.call(sample))) {
            throw new IllegalStateException("The new member's state differs from the leader's.");
        }
        return "votes and serves after %.0f s; %s".formatted(seconds, Results.describe(calls));
    }
}
