package io.raftify.benchmarks.writes;

import io.raftify.benchmarks.harness.Await;
import io.raftify.benchmarks.harness.BeanCluster;
import io.raftify.benchmarks.harness.HostProcess;
import io.raftify.benchmarks.harness.Ports;
import io.raftify.benchmarks.harness.Settings;
import io.raftify.benchmarks.harness.Work;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/** Three members and a client of one version, each in its own process. */
final class MeteredCluster implements AutoCloseable {

    private final Settings settings;
    private final BeanCluster cluster;
    private final HostProcess client;

    MeteredCluster(String name, String classPath, Settings settings) throws Exception {
        this.settings = settings;
        List<String> services = List.of(Ports.nextAddress(), Ports.nextAddress(), Ports.nextAddress());
        cluster = new BeanCluster(name, Tally.class, classPath, settings, memberProperties(services));
        cluster.start(services.size());
        int counters = settings.entries();
        cluster.leader().run(host -> host.inBatches(0, counters, host.bean(Tally.class)::fill));
        cluster.upgradeFormat();
        List<String> arguments = List.of(
                Tally.class.getName(),
                "--raftify.client.members=" + String.join(",", services),
                "--raftify.proposal.timeout=60s");
        client = new HostProcess(
                classPath, settings.jvmOptions(), arguments, settings.work().resolve(name + "-client.log"));
    }

    /** The long timeouts keep a busy machine from causing an election or a retry. */
    private static String[] memberProperties(List<String> services) {
        List<String> properties = new ArrayList<>(List.of(
                "--raftify.election.timeout=10s",
                "--raftify.election.heartbeat-interval=100ms",
                "--raftify.proposal.timeout=60s",
                "--raftify.service.enabled=true",
                "--spring.grpc.server.enabled=true",
                "--spring.grpc.server.address=127.0.0.1",
                "--spring.grpc.server.port=${ports.${raftify.node-id}}"));
        for (int i = 0; i < services.size(); i++) {
            properties.add("--ports.n" + i + "=" + services.get(i).replaceFirst(".*:", ""));
        }
        return properties.toArray(String[]::new);
    }

    /** Writes in the leader, and then in the client. Returns each figure per write, by its name. */
    Map<String, Double> round(int writes) throws Exception {
        HostProcess leader = cluster.leader();
        List<HostProcess> processes = new ArrayList<>(cluster.members());
        processes.remove(leader);
        processes.add(0, leader);
        List<Work> local = cluster.profile("leader", () -> measure(leader, processes, writes));
        processes.add(client);
        List<Work> remote = cluster.profile("client", () -> measure(client, processes, writes));

        Map<String, Double> figures = new LinkedHashMap<>();
        add(figures, "leader", local.get(0));
        add(figures, "follower", local.get(1));
        add(figures, "all members", total(local));
        add(figures, "client", remote.get(3));
        add(figures, "leader of the client", remote.get(0));
        add(figures, "client and all members", total(remote));
        return figures;
    }

    private static void add(Map<String, Double> figures, String process, Work work) {
        figures.put("Bytes, " + process, work.bytes());
        figures.put("CPU µs, " + process, work.micros());
    }

    private static Work total(List<Work> parts) {
        return new Work(
                parts.stream().mapToDouble(Work::bytes).sum(),
                parts.stream().mapToDouble(Work::micros).sum());
    }

    private List<Work> measure(HostProcess caller, List<HostProcess> processes, int writes) throws Exception {
        List<Work> before = workOf(processes);
        int inFlight = settings.callers();
        int counters = settings.entries();
        caller.run(host -> write(host.bean(Tally.class), writes, inFlight, counters));
        long last = processes.get(0).call(host -> host.node().status().appliedIndex());
        for (HostProcess member : cluster.members()) {
            Await.until(
                    "a member to apply all writes",
                    () -> member.call(host -> host.node().status().appliedIndex() >= last));
        }
        List<Work> after = workOf(processes);
        List<Work> perWrite = new ArrayList<>();
        for (int i = 0; i < processes.size(); i++) {
            perWrite.add(after.get(i).perCallSince(before.get(i), writes));
        }
        return perWrite;
    }

    private static List<Work> workOf(List<HostProcess> processes) {
        return processes.stream()
                .map(process -> process.call(host -> Work.ofThisProcess()))
                .toList();
    }

    private static void write(Tally tally, int writes, int inFlight, int counters) {
        SplittableRandom random = new SplittableRandom(1);
        Deque<CompletableFuture<Long>> pending = new ArrayDeque<>();
        for (int i = 0; i < writes; i++) {
            if (pending.size() == inFlight) {
                pending.remove().join();
            }
            pending.add(tally.add(Tally.name(random.nextInt(counters))));
        }
        pending.forEach(CompletableFuture::join);
    }

    @Override
    public void close() throws IOException {
        client.kill();
        cluster.close();
    }
}
