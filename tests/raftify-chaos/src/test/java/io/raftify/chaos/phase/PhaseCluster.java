package io.raftify.chaos.phase;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.chaos.round.Await;
import io.raftify.member.FreePorts;
import io.raftify.node.NodeStatus;
import io.raftify.node.PeerAddress;
import io.raftify.node.PeerStatus;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.Role;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Three hosts, and a fourth that can join. It remembers which lines were acknowledged. */
final class PhaseCluster implements AutoCloseable {

    /** For every wait, including that for all members to be ready. */
    static final Duration BOUND = Duration.ofSeconds(45);

    static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(2);
    static final List<String> NAMES = List.of("n1", "n2", "n3", "n4");

    private final String name;
    private final Path directory;
    private final boolean usesTables;
    private final Map<String, PeerAddress> addresses = new TreeMap<>();
    private final Map<String, Host> hosts = new TreeMap<>();
    private final List<String> acknowledged = new ArrayList<>();
    private int lines;

    PhaseCluster(String name, Path directory, boolean usesTables) {
        this.name = name;
        this.directory = directory;
        this.usesTables = usesTables;
        List<Integer> ports = FreePorts.find(NAMES.size());
        for (int i = 0; i < NAMES.size(); i++) {
            addresses.put(NAMES.get(i), new PeerAddress("127.0.0.1", ports.get(i)));
        }
        NAMES.subList(0, 3).forEach(founder -> add(founder, 3, false));
    }

    private Host add(String member, int listed, boolean joins) {
        Map<String, PeerAddress> peers = new TreeMap<>(addresses);
        peers.keySet().retainAll(NAMES.subList(0, listed));
        RaftNodeSettings settings = RaftNodeSettings.builder()
                .nodeId(member)
                .clusterName(name.replace('.', '_'))
                .dataDir(directory.resolve(member))
                .peers(peers)
                .join(joins)
                .electionTimeout(ELECTION_TIMEOUT)
                .build();
        Host host = new Host(settings, usesTables);
        hosts.put(member, host);
        return host;
    }

    /** A host whose member either joins by itself or waits to be added. */
    Host addFourth(boolean joins) {
        return add("n4", 4, joins);
    }

    PeerAddress address(Host host) {
        return addresses.get(host.name);
    }

    Collection<Host> hosts() {
        return hosts.values();
    }

    Host host(String member) {
        return hosts.get(member);
    }

    Host firstOtherThan(Host... excluded) {
        return hosts().stream()
                .filter(host -> !List.of(excluded).contains(host))
                .findFirst()
                .orElseThrow();
    }

    Host leader() {
        return leader(any -> true);
    }

    Host leader(Predicate<Host> among) {
        Host[] found = new Host[1];
        Await.until("a leader", BOUND, () -> {
            Optional<Host> leader = hosts().stream()
                    .filter(host -> among.test(host)
                            && host.isRunning()
                            && host.node().status().leading())
                    .max(Comparator.comparingLong(host -> host.node().status().term()));
            found[0] = leader.orElse(null);
            return leader.isPresent() ? null : toString();
        });
        return found[0];
    }

    /** Each line is sent once, and must be acknowledged. */
    void write(Host through, int count) {
        List<String> sent = new ArrayList<>();
        List<CompletableFuture<byte[]>> results = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            String line = "line " + lines++;
            sent.add(line);
            results.add(through.node().propose(line.getBytes(UTF_8), BOUND));
        }
        results.forEach(this::await);
        acknowledged.addAll(sent);
    }

    void snapshot(Host host) {
        await(host.node().readIndex(BOUND));
        // A member rejects a request while it writes or installs another snapshot.
        Await.until(
                "a snapshot on " + host.name,
                BOUND,
                () -> await(host.node()
                        .snapshot()
                        .handle((index, failure) -> failure == null ? null : failure.toString())));
    }

    <T> T await(CompletableFuture<T> operation) {
        return operation
                .copy()
                .orTimeout(2 * BOUND.toSeconds(), TimeUnit.SECONDS)
                .whenComplete(
                        (result, failure) -> assertThat(failure).as("%s", this).isNull())
                .join();
    }

    /** Sends nothing. The watchdog would hide a stall by ending it, so its warning is a failure too. */
    void awaitReady(Collection<Host> expected) {
        Await.until("all members are ready", BOUND, () -> {
            assertNoStall();
            List<NodeStatus> all =
                    expected.stream().map(host -> host.node().status()).toList();
            boolean ready = expected.stream().allMatch(host -> host.isRunning() && isSound(host))
                    && all.stream().allMatch(status -> status.caughtUp() && status.leaderId() != null)
                    && all.stream().map(NodeStatus::appliedIndex).distinct().count() == 1;
            return ready ? null : toString();
        });
    }

    /** Joins and promotions must finish by themselves. A member is outside the cluster for a moment before it votes. */
    void awaitVoters() {
        Await.until("all members vote", BOUND, () -> {
            assertNoStall();
            boolean voting = hosts().stream()
                    .map(host -> host.node().status())
                    .allMatch(status -> (status.leading() || status.role() == Role.FOLLOWER)
                            && status.peers().stream().filter(PeerStatus::voter).count() == hosts.size() - 1);
            return voting ? null : toString();
        });
    }

    private static boolean isSound(Host host) {
        NodeStatus status = host.node().status();
        return status.failure() == null
                && status.parked() == null
                && host.node().pendingRepair() == null
                && !host.node().warnings().containsKey("diverged");
    }

    /** Looks only for the watchdog's warning. A member that the test has held may still report its own stall for a moment. */
    private void assertNoStall() {
        for (Host host : hosts()) {
            if (host.isRunning()) {
                assertThat(host.node().warnings().getOrDefault("peerStalled", ""))
                        .as("%s", this)
                        .doesNotContain("has made no progress for");
            }
        }
    }

    void assertAgreement() {
        List<String> first = null;
        for (Host host : hosts()) {
            await(host.node().readIndex(BOUND));
            List<String> applied = host.run().ledger.lines();
            first = first == null ? applied : first;
            assertThat(applied).as(host.name).isEqualTo(first).containsExactlyInAnyOrderElementsOf(acknowledged);
            assertThat(host.run().ledger.missingFromTable()).as(host.name).isEmpty();
        }
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(name);
        for (Host host : hosts()) {
            text.append("\n  ").append(host.name).append(": ");
            if (host.isRunning()) {
                NodeStatus status = host.node().status();
                text.append(
                        "%s in term %d, leader %s, log %d to %d, applied %d, snapshot %d, caught up: %s, %s %s %s %s"
                                .formatted(
                                        status.role(),
                                        status.term(),
                                        status.leaderId(),
                                        status.firstIndex(),
                                        status.lastIndex(),
                                        status.appliedIndex(),
                                        status.snapshotIndex(),
                                        status.caughtUp(),
                                        status.failure(),
                                        status.parked(),
                                        host.node().pendingRepair(),
                                        host.node().warnings()));
            } else {
                text.append("stopped");
            }
        }
        return text.toString();
    }

    @Override
    public void close() {
        hosts().forEach(Host::stop);
    }
}
