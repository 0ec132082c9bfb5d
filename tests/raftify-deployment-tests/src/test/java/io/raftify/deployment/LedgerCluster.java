package io.raftify.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.raftify.member.FreePorts;
import io.raftify.storage.SmallDisk;
import io.raftify.test.network.Relay;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;

/** Three member processes and their clients. Members reach each other through relays, so partitions need no privileges. */
final class LedgerCluster implements AutoCloseable {

    /** @param time from {@link System#nanoTime()} */
    record Event(long time, String text) {}

    static final Duration PATIENCE = Duration.ofMinutes(2);

    private static final List<String> NAMES = List.of("n1", "n2", "n3");

    final Path work;
    final List<Instance> members = new ArrayList<>();
    final List<Instance> clients = new ArrayList<>();

    /** The members that are partitioned from the others. */
    final Set<String> isolated = ConcurrentHashMap.newKeySet();

    /** The pairs of members that cannot reach each other. */
    final Set<Set<String>> cutLinks = ConcurrentHashMap.newKeySet();

    /** What the test has logged. */
    final Queue<Event> events = new ConcurrentLinkedQueue<>();

    /** Set it before the start. */
    int heapMegabytes = 256;

    private final Map<SlowLink, Set<String>> slowLinks = new HashMap<>();

    /** 0 for links without a limit. */
    private volatile long linkBytesPerSecond;

    private final List<Integer> raftPorts = FreePorts.find(NAMES.size());
    private final List<Integer> servicePorts = FreePorts.find(NAMES.size());
    private final List<Relay> relays = new ArrayList<>();
    private final List<SmallDisk> volumes = new ArrayList<>();
    private final List<String> common;
    private final Path mail;

    /** @param name of the directory that keeps the data and logs */
    LedgerCluster(String name, String... properties) throws IOException {
        work = Path.of("target/deployments", name).toAbsolutePath();
        FileSystemUtils.deleteRecursively(work);
        mail = Files.createFile(Files.createDirectories(work).resolve("mail.txt"));
        common = new ArrayList<>(List.of(properties));
        common.addAll(
                List.of("ledger.mail=" + mail, "spring.main.web-application-type=none", "spring.main.banner-mode=off"));
    }

    /** Gives each member a volume of that size. Where this user may not mount one, the members keep ordinary directories. */
    void mountVolumes(int megabytes) throws IOException, InterruptedException {
        for (String name : NAMES) {
            SmallDisk.tryMount(dataOf(name), megabytes).ifPresent(volumes::add);
        }
        log(hasVolumes() ? "each volume has " + megabytes + " MB" : "no volume can be mounted, so the disks are ample");
    }

    /** Limits each connection between members. The first call must come before the start. */
    void limitLinks(long bytesPerSecond) {
        linkBytesPerSecond = bytesPerSecond;
    }

    /** Breaks the member's connections once. It needs {@linkplain #limitLinks limited links}. */
    void resetLinksOf(Instance member) {
        slowLinks.forEach((link, ends) -> {
            if (ends.contains(member.name)) {
                link.reset();
            }
        });
        log("the connections of " + member + " are reset");
    }

    boolean hasVolumes() {
        return !volumes.isEmpty();
    }

    /** Starts the members, and one client of each further build. */
    void start(Build build, Build... ofClients) {
        NAMES.forEach(name -> members.add(new Instance(name, build, memberProperties(name), work, heapMegabytes)));
        members.forEach(member -> member.start(build));
        members.forEach(this::awaitReady);
        List<String> properties = new ArrayList<>(common);
        properties.add("spring.grpc.server.enabled=false");
        properties.add("raftify.client.members="
                + servicePorts.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(",")));
        for (Build each : ofClients) {
            Instance client = new Instance("c" + (clients.size() + 1), each, properties, work, heapMegabytes);
            clients.add(client);
            client.start(each);
        }
        clients.forEach(this::awaitReady);
    }

    private List<String> memberProperties(String name) {
        List<String> properties = new ArrayList<>(common);
        properties.addAll(List.of(
                "raftify.node-id=" + name,
                "raftify.data-dir=" + dataOf(name),
                "raftify.cluster.name=ledger",
                "raftify.service.enabled=true",
                "raftify.service.coordination=true",
                "spring.grpc.server.address=127.0.0.1",
                "spring.grpc.server.port=" + servicePorts.get(NAMES.indexOf(name))));
        NAMES.forEach(peer -> properties.add("raftify.cluster.peers." + peer + "=" + route(name, peer)));
        return properties;
    }

    private String route(String from, String to) {
        int port = raftPorts.get(NAMES.indexOf(to));
        if (from.equals(to)) {
            return "127.0.0.1:" + port;
        }
        Set<String> link = Set.of(from, to);
        if (linkBytesPerSecond > 0) {
            SlowLink slow = new SlowLink(port, () -> linkBytesPerSecond);
            slowLinks.put(slow, link);
            return "127.0.0.1:" + slow.port();
        }
        Relay relay = new Relay(
                from + "-" + to,
                () -> port,
                () -> isolated.contains(from) == isolated.contains(to) && !cutLinks.contains(link));
        relays.add(relay);
        return relay.address();
    }

    List<Instance> instances() {
        return Stream.concat(members.stream(), clients.stream()).toList();
    }

    List<Instance> membersWith(Build build) {
        return members.stream().filter(member -> member.build().equals(build)).toList();
    }

    /** Kills the member and deletes its data. */
    void destroy(Instance member) {
        member.process.close();
        assertThat(FileSystemUtils.deleteRecursively(dataOf(member.name).toFile()))
                .as("whether the data of %s is deleted", member)
                .isTrue();
    }

    private Path dataOf(String member) {
        return work.resolve(member);
    }

    Instance leader() {
        List<Instance> leaders = new ArrayList<>();
        await("one leader", () -> {
            leaders.clear();
            members.stream()
                    .filter(member -> member.name.equals(member.status().leader()))
                    .forEach(leaders::add);
            return leaders.size() == 1;
        });
        return leaders.get(0);
    }

    void awaitReady(Instance instance) {
        await(instance, "is ready", Instance.Status::ready);
    }

    void awaitJoined(Instance member) {
        await(member, "knows a leader", status -> status.leader() != null);
    }

    private void await(Instance instance, String what, Predicate<Instance.Status> condition) {
        await(instance + " " + what, () -> {
            assertThat(instance.process.isAlive())
                    .as("%s runs; see %s", instance, instance.process.log())
                    .isTrue();
            return condition.test(instance.status());
        });
    }

    void await(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("Timed out waiting for: " + what + ". See " + work
                        + members.stream()
                                .map(member ->
                                        "\n" + member + " " + member.build().edits() + " " + member.status() + " "
                                                + member.ask("warnings").text())
                                .collect(Collectors.joining()));
            }
            LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
        }
    }

    /** The ids with which each effect ran, by its key. */
    Map<String, List<String>> mail() {
        try {
            return Files.readAllLines(mail).stream()
                    .map(line -> line.split(" ", 2))
                    .collect(Collectors.groupingBy(
                            parts -> parts[0], Collectors.mapping(parts -> parts[1], Collectors.toList())));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    void log(String event) {
        events.add(new Event(System.nanoTime(), event));
        System.out.println(Instant.now() + " " + work.getFileName() + ": " + event);
    }

    @Override
    public void close() {
        instances().forEach(instance -> instance.process.kill());
        relays.forEach(Relay::close);
        slowLinks.keySet().forEach(SlowLink::close);
        instances().forEach(instance -> instance.process.awaitExit());
        assertAll(volumes.stream().map(volume -> volume::close));
    }
}
