package io.raftify.benchmarks.peers;

import io.grpc.StatusRuntimeException;
import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.harness.Await;
import io.raftify.benchmarks.harness.Callers;
import io.raftify.benchmarks.harness.Ports;
import io.raftify.benchmarks.harness.Settings;
import io.raftify.benchmarks.harness.Target;
import io.raftify.benchmarks.harness.Workload;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.springframework.util.FileSystemUtils;

/** Three etcd processes on loopback with default durability. Callers run in this process and talk to the leader. */
public final class EtcdCluster implements Target, Peer, AutoCloseable {

    private final Settings settings;
    private final List<Process> processes = new ArrayList<>();
    private final List<EtcdClient> clients = new ArrayList<>();

    public EtcdCluster(Settings settings) {
        this.settings = settings;
    }

    public static boolean isInstalled() {
        return Pattern.compile(File.pathSeparator)
                .splitAsStream(System.getenv().getOrDefault("PATH", ""))
                .anyMatch(entry -> Files.isExecutable(Path.of(entry, "etcd")));
    }

    @Override
    public void start() throws Exception {
        List<String> peers = List.of(Ports.nextAddress(), Ports.nextAddress(), Ports.nextAddress());
        String cluster = IntStream.range(0, peers.size())
                .mapToObj(i -> "n" + i + "=http://" + peers.get(i))
                .collect(Collectors.joining(","));
        for (int i = 0; i < peers.size(); i++) {
            String address = Ports.nextAddress();
            ProcessBuilder builder = new ProcessBuilder(
                    "etcd",
                    "--name=n" + i,
                    "--data-dir=" + settings.work().resolve("etcd/n" + i),
                    "--initial-cluster=" + cluster,
                    "--listen-peer-urls=http://" + peers.get(i),
                    "--initial-advertise-peer-urls=http://" + peers.get(i),
                    "--listen-client-urls=http://" + address,
                    "--advertise-client-urls=http://" + address,
                    "--quota-backend-bytes=" + (8L << 30));
            builder.environment().keySet().removeIf(name -> name.startsWith("ETCD_"));
            processes.add(builder.redirectErrorStream(true)
                    .redirectOutput(
                            settings.work().resolve("etcd-n" + i + ".log").toFile())
                    .start());
            clients.add(new EtcdClient(address));
        }
        EtcdClient leader = leader();
        for (long from = 0; from < settings.etcdEntries(); from += 128) {
            leader.fill(from, Math.min(settings.etcdEntries(), from + 128));
        }
        checkNoUpdateIsLost(leader);
    }

    /** Proves that the client's compare-and-swap detects conflicts. */
    private static void checkNoUpdateIsLost(EtcdClient client) throws InterruptedException {
        client.put(0, 100);
        long deposits = Callers.start(4, () -> client.deposit(0))
                .stopAfter(Duration.ofMillis(300))
                .operations();
        long balance = client.deposit(0);
        if (balance != 101 + deposits) {
            throw new IllegalStateException(
                    "etcd has a balance of " + balance + " instead of " + (101 + deposits) + ".");
        }
    }

    private EtcdClient leader() throws Exception {
        List<EtcdClient> leaders = new ArrayList<>();
        Await.until("etcd to elect a leader", () -> {
            if (!processes.stream().allMatch(Process::isAlive)) {
                throw new IllegalStateException("etcd exited. See its logs in " + settings.work());
            }
            try {
                return leaders.addAll(
                        clients.stream().filter(EtcdClient::isLeader).toList());
            } catch (StatusRuntimeException starting) {
                return false;
            }
        });
        return leaders.get(0);
    }

    @Override
    public String name() {
        return "etcd";
    }

    @Override
    public Measurement measure(Workload workload, Duration time) throws Exception {
        EtcdClient leader = leader();
        return Callers.start(workload.callers(), () -> {
                    long id = workload.nextKey(settings.etcdEntries());
                    if (workload.write() == Workload.Write.PUT) {
                        leader.put(id, id);
                    } else {
                        leader.deposit(id);
                    }
                })
                .stopAfter(time);
    }

    @Override
    public List<Job> jobs() {
        return Job.commonAnd(Job.PUT_64);
    }

    @Override
    public Measurement run(Job job, Duration time) throws Exception {
        EtcdClient leader = leader();
        int keys = settings.etcdEntries();
        // Puts go to keys of their own, so that they leave the counters alone.
        return job == Job.PUT_64
                ? Callers.onRandomKeys(job.inFlight, keys, time, id -> leader.put(keys + id, id))
                : job.run(keys, time, leader::deposit, leader::depositLater, leader::balance);
    }

    @Override
    public long total() throws Exception {
        return leader().total(settings.etcdEntries());
    }

    @Override
    public Duration cpu() {
        return Target.cpuOf(processes.stream());
    }

    @Override
    public void close() throws IOException {
        clients.forEach(EtcdClient::close);
        for (Process process : processes) {
            process.destroyForcibly().onExit().orTimeout(1, TimeUnit.MINUTES).join();
        }
        FileSystemUtils.deleteRecursively(settings.work().resolve("etcd"));
    }
}
