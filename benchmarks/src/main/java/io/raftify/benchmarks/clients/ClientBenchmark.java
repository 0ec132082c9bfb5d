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
    private final List<String> addresses = List.of(Ports.nextAddress(), Ports.nextAddress(), Ports.nextAddress());
    private final Results table = new Results();

    private ClientBenchmark(Settings settings, Class<?> bean) throws IOException {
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
        Settings settings =
                Settings.parse(Stream.concat(defaults, words.stream()).toArray(String[]::new));
        Locale.setDefault(Locale.ROOT);
        HostProcess.killChildrenAtExit();
        new ClientBenchmark(settings, bean).run();
    }

    private void run() throws Exception {
        Files.createDirectories(settings.work());
        table.add(
                "Setup",
                "Java %s, %d cores, %d callers, %d entries"
                        .formatted(
                                Runtime.version(),
                                Runtime.getRuntime().availableProcessors(),
                                settings.callers(),
                                settings.etcdEntries()));
        try (BeanCluster cluster = new BeanCluster("members", bean, settings, memberProperties())) {
            cluster.start(3);
            cluster.growTo(settings.etcdEntries());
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
                    new Side("etcd" + kind, withCpu(other, theirs)),
                    new Side("bean" + kind, withCpu(bean, ours)),
                    new Side("RaftClient" + kind, withCpu(json, ours)));
            groups.add(group);
            group.get(0).run("warm-up", settings.time());
        }
        warmUp(groups.stream().flatMap(group -> group.stream().skip(1)).toList());
        // The pause lets the previous system finish its background writes.
        Side.interleave(groups.stream().flatMap(List::stream).toList(), settings, Duration.ofSeconds(1));
        groups.forEach(this::report);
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

    private static Load withCpu(Load load, Supplier<Duration> cpu) {
        return time -> {
            Duration before = cpu.get();
            Measurement result = load.run(time);
            return result.withCpu(cpu.get().minus(before).toNanos(), result.seconds());
        };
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
