package io.raftify.benchmarks.clients;

import io.raftify.benchmarks.clients.ClientLoads.Hold;
import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.harness.BeanCluster;
import io.raftify.benchmarks.harness.Callers;
import io.raftify.benchmarks.harness.ChildJvm;
import io.raftify.benchmarks.harness.Host;
import io.raftify.benchmarks.harness.HostProcess;
import io.raftify.benchmarks.harness.Ports;
import io.raftify.benchmarks.harness.Results;
import io.raftify.benchmarks.harness.Settings;
import io.raftify.benchmarks.harness.Side;
import io.raftify.benchmarks.harness.Side.Load;
import io.raftify.benchmarks.harness.Target;
import io.raftify.benchmarks.peers.EtcdClient;
import io.raftify.benchmarks.peers.EtcdCluster;
import io.raftify.node.KeyPolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/** The entry point of {@code benchmarks/run-clients}. The callers of each system run outside its three members. */
public final class ClientBenchmark {

    private static final String USAGE = """
            benchmarks/run-clients [options], with etcd on the PATH
              --short            3 rounds of 3 s, a warm-up of 120 s and a retention of 8 s: about seven minutes
              --key-retention N  seconds until idempotency keys expire; a pause lasts half as long (30)
              --heap             a HashMap instead of a stored map
              --etcd-entries N   in etcd and in the map (100000)
              --callers N        concurrent callers (64)
              --rounds N         measurements of each workload, after the warm-up (5)
              --seconds N        length of a measurement (5)
              --warm-up N        seconds of unmeasured load on the raftify cluster (320)
              --jfr              writes a flight recording for each member and workload
              --jvm OPTION       for members and clients; repeatable, and -D sets a property
              --work DIR         parent of the run's directory (benchmarks/target/clients)
            """;

    private final Settings settings;
    private final Class<?> bean;
    private final Duration retention;
    private final List<String> addresses = List.of(Ports.nextAddress(), Ports.nextAddress(), Ports.nextAddress());
    private final Results table = new Results();

    private ClientBenchmark(Settings settings, Class<?> bean, Duration retention) throws IOException {
        this.retention = retention;
        this.settings = settings;
        this.bean = bean;
    }

    public static void main(String[] arguments) throws Exception {
        if (List.of(arguments).contains("--help") || !EtcdCluster.isInstalled()) {
            System.out.print(USAGE);
            System.exit(List.of(arguments).contains("--help") ? 0 : 2);
        }
        Stream<String> defaults =
                Stream.of("--rounds", "5", "--seconds", "5", "--warm-up", "320", "--work", "benchmarks/target/clients");
        List<String> words = new ArrayList<>(List.of(arguments));
        Class<?> bean = words.remove("--heap") ? ServedAccounts.InHeap.class : ServedAccounts.Stored.class;
        int retention = 30;
        if (words.remove("--short")) {
            words.addAll(0, List.of("--rounds", "3", "--seconds", "3", "--warm-up", "120"));
            retention = 8;
        }
        int option = words.indexOf("--key-retention");
        if (option >= 0) {
            String name = words.remove(option);
            retention = Settings.number(name, option < words.size() ? words.remove(option) : "");
        }
        Settings settings =
                Settings.parse(Stream.concat(defaults, words.stream()).toArray(String[]::new));
        Locale.setDefault(Locale.ROOT);
        HostProcess.killChildrenAtExit();
        new ClientBenchmark(settings, bean, Duration.ofSeconds(retention)).run();
    }

    private void run() throws Exception {
        Files.createDirectories(settings.work());
        table.add(
                "Setup",
                "Java %s, %d cores, %d callers, %d entries, keys retained for %d s"
                        .formatted(
                                Runtime.version(),
                                Runtime.getRuntime().availableProcessors(),
                                settings.callers(),
                                settings.etcdEntries(),
                                retention.toSeconds()));
        try (BeanCluster cluster = new BeanCluster("members", bean, settings, memberProperties())) {
            cluster.start(3);
            cluster.growTo(settings.etcdEntries());
            setKeyRetention(cluster, retention);
            HostProcess client = startClient("client-1");
            try (EtcdCluster etcd = new EtcdCluster(settings)) {
                etcd.start();
                compare(cluster, client, etcd);
            }
            handOver(client, startClient("client-2"));
        } finally {
            table.write(settings.work().resolve("results.md"));
        }
    }

    private static void setKeyRetention(BeanCluster cluster, Duration retention) throws Exception {
        cluster.upgradeFormat();
        cluster.leader().run(host -> {
            Duration timeout = Duration.ofSeconds(30);
            host.node()
                    .setKeyPolicy(new KeyPolicy(retention, retention, KeyPolicy.DEFAULT.budgetBytes()), timeout)
                    .join();
        });
    }

    private String[] memberProperties() {
        Stream<String> ports = IntStream.range(0, addresses.size())
                .mapToObj(i -> "--ports.n" + i + "=" + addresses.get(i).replaceFirst(".*:", ""));
        return Stream.concat(
                        ports,
                        Stream.of(
                                "--raftify.service.enabled=true",
                                "--raftify.service.coordination=true",
                                "--spring.grpc.server.enabled=true",
                                "--spring.grpc.server.address=127.0.0.1",
                                "--spring.grpc.server.port=${ports.${raftify.node-id}}"))
                .toArray(String[]::new);
    }

    private HostProcess startClient(String name) throws IOException {
        List<String> arguments = List.of(bean.getName(), "--raftify.client.members=" + String.join(",", addresses));
        return new HostProcess(settings.jvmOptions(), arguments, settings.work().resolve(name + ".log"));
    }

    private void compare(BeanCluster cluster, HostProcess client, EtcdCluster etcd) throws Exception {
        int callers = settings.callers();
        int keys = settings.etcdEntries();
        List<String> members = addresses;
        Supplier<Duration> ours = () -> cluster.cpu().plus(Target.cpuOf(Stream.of(client.process())));
        Supplier<Duration> theirs = () -> etcd.cpu()
                .plus(ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO));
        List<List<Side>> groups = new ArrayList<>();
        for (boolean write : List.of(true, false)) {
            String kind = write ? " put" : " read";
            Load other = time -> {
                EtcdClient leader = etcd.leader();
                return Callers.onRandomKeys(callers, keys, time, write ? id -> leader.put(id, id) : leader::balance);
            };
            Load bean = time -> cluster.profile(
                    "bean" + kind, () -> client.call(host -> ClientLoads.bean(host, write, callers, keys, time)));
            Load json = time -> cluster.profile(
                    "json" + kind, () -> client.call(host -> ClientLoads.json(members, write, callers, keys, time)));
            List<Side> group = List.of(
                    new Side("etcd" + kind, other.withCpu(theirs)),
                    new Side("bean" + kind, bean.withCpu(ours)),
                    new Side("RaftClient" + kind, json.withCpu(ours)));
            groups.add(group);
            group.get(0).run("warm-up", settings.time());
        }
        Side keyed = new Side(
                "bean put with a key",
                time -> cluster.profile(
                        "keyed put", () -> client.call(host -> ClientLoads.keyed(host, callers, keys, time))));
        warmUp(Stream.concat(
                        Stream.of(keyed),
                        groups.stream().flatMap(group -> group.stream().skip(1)))
                .toList());
        // The four other loads have run since the last keyed one. Its keys must not expire during their rounds.
        Thread.sleep(
                Math.max(0, retention.minus(settings.time().multipliedBy(4)).toMillis()));
        // The pause lets the previous system finish its background writes.
        Side.interleave(groups.stream().flatMap(List::stream).toList(), settings, Duration.ofSeconds(1));
        groups.forEach(this::report);
        reportIdleCpu(cluster, client, etcd);
        SustainedWrites sustained = new SustainedWrites(settings, retention, addresses.size(), table);
        for (Side side : List.of(groups.get(0).get(1), groups.get(0).get(2), keyed)) {
            sustained.measure(side);
        }
    }

    private void reportIdleCpu(BeanCluster cluster, HostProcess client, EtcdCluster etcd) throws Exception {
        List<String> names = List.of("three members", "one client", "three members of etcd");
        Supplier<List<Duration>> cpu =
                () -> List.of(cluster.cpu(), Target.cpuOf(Stream.of(client.process())), etcd.cpu());
        long millis = settings.time().multipliedBy(2).toMillis();
        // Lets compilers and checkpoints finish.
        Thread.sleep(millis);
        List<Duration> before = cpu.get();
        long started = System.nanoTime();
        Thread.sleep(millis);
        List<Duration> after = cpu.get();
        long nanos = System.nanoTime() - started;
        for (int i = 0; i < names.size(); i++) {
            table.add(
                    "Idle CPU, % of a core: " + names.get(i),
                    "%.1f".formatted(100.0 * after.get(i).minus(before.get(i)).toNanos() / nanos));
        }
    }

    /** Alternates the loads, because each invalidates code that the JIT compiled for the others alone. */
    private void warmUp(List<Side> sides) throws Exception {
        long started = System.nanoTime();
        while (System.nanoTime() - started < settings.warmUp().toNanos()) {
            for (Side side : sides) {
                side.run("warm-up", settings.time());
            }
        }
    }

    /** The first side is etcd. */
    private void report(List<Side> group) {
        for (Side side : group) {
            table.add(
                    "Thousand calls/s: " + side.label(),
                    side.spread("%.2f", round -> round.throughput() / 1e3) + ", " + side.failures() + " failed");
            table.add(
                    "CPU per call of members and callers, µs: " + side.label(),
                    side.spread("%.0f", Measurement::cpuMicros));
        }
        Side etcd = group.get(0);
        for (Side side : group.subList(1, group.size())) {
            table.add("Throughput: " + side.label() + " / " + etcd.label(), side.over(etcd, Measurement::throughput));
        }
    }

    /** A hand-over lasts from the start of one client's release until the other client's {@code acquire} returns. */
    private void handOver(HostProcess first, HostProcess second) throws Exception {
        Duration time = settings.time();
        int keys = settings.etcdEntries();
        // Unmeasured, to warm up the second client and the lock's code.
        contend(first, second, time);
        List<Hold> holds = contend(first, second, time);
        Histogram handOvers = new Histogram(3);
        for (int i = 1; i < holds.size(); i++) {
            long nanos = holds.get(i).acquired() - holds.get(i - 1).releasing();
            if (nanos < 0) {
                throw new IllegalStateException("Two clients held the lock at once: " + holds.subList(i - 1, i + 1));
            } else if (holds.get(i).process() != holds.get(i - 1).process()) {
                handOvers.recordValue(nanos);
            }
        }
        if (handOvers.getTotalCount() == 0) {
            throw new IllegalStateException("The lock never passed between the clients. Use more --seconds.");
        }
        double command = first.call(host -> ClientLoads.bean(host, true, 1, keys, time.dividedBy(2)))
                        .micros(50)
                / 1e3;
        double median = handOvers.getValueAtPercentile(50) / 1e6;
        table.add("Median latency of one caller's command", "%.2f ms".formatted(command));
        table.add(
                "Lock hand-over between two clients",
                "median %.2f ms (%.1f commands), p99 %.1f ms, %d times"
                        .formatted(
                                median,
                                median / command,
                                handOvers.getValueAtPercentile(99) / 1e6,
                                handOvers.getTotalCount()));
    }

    private static List<Hold> contend(HostProcess first, HostProcess second, Duration time) throws Exception {
        second.run(host -> {}); // Waits until it has started.
        ChildJvm.Task<Host, List<Hold>> task = host -> ClientLoads.contend(host, time);
        FutureTask<List<Hold>> other = new FutureTask<>(() -> second.call(task));
        new Thread(other).start();
        return Stream.concat(first.call(task).stream(), other.get().stream())
                .sorted(Comparator.comparingLong(Hold::token))
                .toList();
    }
}
