package io.raftify.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.raftify.actuate.RaftHealthIndicator;
import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReadConsistency;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.cli.DataDirectories.Run;
import io.raftify.member.FreePorts;
import io.raftify.node.CommittedCommand;
import io.raftify.node.NodeStatus;
import io.raftify.node.ReadUnavailableException;
import io.raftify.replication.StoredMap;
import io.raftify.seam.InternalNode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.health.contributor.Status;
import org.springframework.util.FileSystemUtils;

/** {@code raftify trust}, on real members that stop because their replicas diverge. */
@NullMarked
class TrustTests {

    private static final ConditionFactory PATIENTLY = await().atMost(Duration.ofSeconds(60));
    private static final Executor NEW_THREAD = task -> new Thread(task).start();

    private final Map<String, WebMember> running = new TreeMap<>();
    private final Map<String, Integer> ports = new TreeMap<>();
    private final List<String> properties = new ArrayList<>();
    private final Path root;
    private boolean fromLeader;

    TrustTests(@TempDir Path root) {
        this.root = root;
    }

    static class Shop {

        private static final AtomicInteger CREATED = new AtomicInteger();

        @ReplicatedState
        private final List<String> owners = new ArrayList<>();

        @ReplicatedState
        private final StoredMap<Integer, String> orders = StoredMap.create();

        private final String nodeId;

        private final String fee;

        Shop(@Value("${raftify.node-id}") String nodeId, @Value("${shop.fee:1}") String fee) {
            this.nodeId = nodeId;
            this.fee = fee;
            CREATED.incrementAndGet();
        }

        @ReplicatedCommand("shop.order")
        public int order(@IdempotencyKey String item) {
            orders.put(orders.size(), item);
            return orders.size();
        }

        @ReplicatedCommand("shop.stock")
        public void stock(int count) {
            IntStream.range(0, count).forEach(i -> orders.put(orders.size(), "x".repeat(1_000)));
        }

        @ReplicatedCommand("shop.charge")
        public String charge() {
            orders.put(orders.size(), "fee " + fee);
            return fee;
        }

        /** Not deterministic. */
        @ReplicatedCommand("shop.sign")
        public void sign() {
            orders.put(orders.size(), "signed by " + nodeId);
        }

        @ReplicatedQuery(ReadConsistency.LOCAL)
        public String content() {
            return owners + " "
                    + orders.values().stream()
                            .filter(item -> item.length() < 100)
                            .toList() + " of " + orders.size();
        }
    }

    @AfterEach
    void stopAll() {
        List.copyOf(running.keySet()).forEach(this::stop);
    }

    @Test
    @Tag("extended")
    void theChosenStateCountsAfterAChangeOutsideACommand() throws IOException {
        startCluster(3);
        String chosen = member(true);
        shop(chosen).order("tea");
        assertThat(trust(chosen).out()).contains("No member has diverged");
        others(chosen).forEach(id -> changeOutsideACommand(id, "edit on " + id));
        shop(chosen).order("milk");
        awaitStopped(others(chosen));

        String other = others(chosen).get(0);
        for (String shown : List.of(
                web(other).succeeds("status").out(),
                String.valueOf(health(other).health().getDetails().get("reason")),
                console(other))) {
            assertThat(shown)
                    .contains("Shop.owners", "differs from that of " + chosen, "outside a command")
                    .doesNotContain("empty data directory");
        }
        assertRefused(web(other).run("repair"), "raftify trust");
        assertRefused(web(chosen).run("trust", "--keep", other), "Point --at to " + other);
        assertRefused(typing("yes", chosen), "Not confirmed");
        awaitStopped(others(chosen));
        byte[] identity = Files.readAllBytes(root.resolve(other).resolve("member.id"));
        NodeStatus before = status(other);

        Run run = typing(chosen, chosen);

        assertThat(run.exitCode()).as(run.toString()).isZero();
        assertThat(run.out()).contains(chosen + ": has not diverged", other + ": does not serve", "All members serve");
        running.keySet().forEach(id -> assertThat(shop(id).content()).isEqualTo("[] [tea, milk] of 2"));
        assertThat(root.resolve(other).resolve("member.id")).hasBinaryContent(identity);
        assertThat(status(other).term()).isGreaterThanOrEqualTo(before.term());
        assertThat(root.resolve(other).resolve("repair/1/cause.txt"))
                .content()
                .contains("chose the state of " + chosen, "Shop.owners");
        assertThat(DataDirectories.succeeds(
                                "describe", "log", root.resolve(other).resolve("repair/1"))
                        .out())
                .contains("shop.order");
        assertThat(root.resolve(chosen).resolve("repair")).doesNotExist();
        assertThat(shop(other).order("tea")).as("a repeated idempotency key").isEqualTo(1);
        shop(other).order("sugar");
        awaitAllServe("[] [tea, milk, sugar] of 3");
    }

    @ParameterizedTest
    @CsvSource({"2, file", "2, lmdb", "3, rocksdb", "5, file"})
    @Tag("slow")
    void storedMapsAreRepairedFromTheLeader(int size, String store) {
        properties.add("--raftify.storage.type=" + store);
        startCluster(size);
        String chosen = member(true);
        shop(chosen).stock(2_000);
        running.values().forEach(member -> member.succeeds("snapshot"));
        shop(chosen).sign();
        awaitStopped(others(chosen));
        changeOutsideACommand(chosen, "kept");
        // The others store this command without applying it.
        assertThat(shop(chosen).order("late")).isEqualTo(2_002);

        trust(chosen);

        String content = "[kept] [signed by " + chosen + ", late] of 2002";
        awaitAllServe(content);
        others(chosen)
                .forEach(id ->
                        DataDirectories.succeeds("verify", root.resolve(id).resolve("repair/1")));
        restartAll();
        awaitAllServe(content);
    }

    @Test
    @Tag("slow")
    void restartedMembersAndALearnerAreRepairedAndANewMemberGetsTheChosenState() {
        startCluster(4);
        web("n1").succeeds("demote", "n4");
        shop("n1").order("tea");
        List.of("n1", "n2").forEach(id -> changeOutsideACommand(id, "left"));
        List.of("n3", "n4").forEach(id -> changeOutsideACommand(id, "right"));
        List.of("n3", "n4").forEach(id -> web(id).succeeds("snapshot"));
        shop("n1").order("milk");
        awaitStopped(List.of("n3", "n4"));
        restartAll();
        awaitStopped(List.of("n3", "n4"));
        assertRefused(web("n4").run("trust", "--keep", "n4"), "Choose a voter");
        assertRefused(web("n3").run("trust", "--keep", "n3"), "has not diverged, so its state counts");

        trust(member(true));

        awaitAllServe("[left] [tea, milk] of 2");
        ports.put("n5", FreePorts.one());
        start(List.of("n5"));
        web("n3").succeeds("add", "n5", "127.0.0.1:" + ports.get("n5"));
        awaitAllServe("[left] [tea, milk] of 2");
    }

    @Test
    @Tag("slow")
    void aMajorityIsEnoughAndARepeatedCommandRepairsTheRest() {
        String chosen = signOnTheLeader(3);
        String early = others(chosen).get(0);
        String late = others(chosen).get(1);
        stop(early);
        stop(late);
        assertRefused(web(chosen).run("trust", "--keep", chosen), "reaches no majority");
        start(List.of(early));
        awaitStopped(List.of(early));

        awaitTrustWithout(chosen, late);

        shop(chosen).order("tea");
        awaitAllServe("[] [signed by " + chosen + ", tea] of 2");
        stop(chosen);
        start(List.of(chosen, late));
        awaitConnected();
        assertRefused(web(late).run("trust", "--keep", late), "has not diverged, so its state counts");
        trust(chosen);
        awaitAllServe("[] [signed by " + chosen + ", tea] of 2");
        assertThat(root.resolve(early).resolve("repair/2")).doesNotExist();
        assertThat(root.resolve(late).resolve("repair/1/cause.txt")).exists();
    }

    @Test
    @Tag("slow")
    void theChosenMemberIsNotStoppedByOneThatAwaitsItsRepair() throws IOException {
        String chosen = signOnTheLeader(2);
        String other = others(chosen).get(0);
        stop(chosen);
        start(List.of(chosen));
        awaitStopped(List.of(other));
        Path obstacle = Files.createFile(root.resolve(other).resolve("repair"));

        assertRefused(web(chosen).run("trust", "--keep", chosen), other + " was not repaired");

        PATIENTLY
                .during(Duration.ofSeconds(1))
                .until(() -> health(chosen).health().getStatus().equals(Status.UP));
        Files.delete(obstacle);
        trust(chosen);
        awaitAllServe("[] [signed by " + chosen + "] of 1");
    }

    @Test
    @Tag("slow")
    void aMemberThatCannotBeRepairedKeepsItsDataAndDoesNotHoldUpTheOthers() throws IOException {
        String chosen = signOnTheLeader(3);
        String blocked = others(chosen).get(0);
        String repaired = others(chosen).get(1);
        String content = "[] [signed by " + chosen + "] of 1";
        Path obstacle = Files.createFile(root.resolve(blocked).resolve("repair"));

        assertRefused(web(chosen).run("trust", "--keep", chosen), blocked + " was not repaired");

        assertThat(shop(repaired).content()).isEqualTo(content);
        assertThatExceptionOfType(ReadUnavailableException.class).isThrownBy(shop(blocked)::content);
        Files.delete(obstacle);
        // As a crash during a transfer leaves it.
        Files.createFile(
                Files.createDirectories(obstacle.resolve("incoming/snapshot_1")).resolve("state"));
        trust(repaired);
        awaitAllServe(content);
        assertThat(obstacle.resolve("incoming")).doesNotExist();
    }

    @Test
    @Tag("slow")
    void ofTwoMembersThatAreChosenAtOnceAfterTheLossOfTheLeaderAtMostOneCounts() {
        String lost = signOnTheLeader(3);
        long lastOfLost = status(lost).commitIndex();
        stop(lost);
        List<String> left = others(lost);

        Map<String, CompletableFuture<Boolean>> requests = new TreeMap<>();
        for (String id : left) {
            // A member whose state counts still reports that the lost one does not answer.
            requests.put(
                    id,
                    node(id).trust(Duration.ofMinutes(1))
                            .exceptionally(failure ->
                                    String.valueOf(failure.getMessage()).contains("The state of " + id + " counts")));
        }
        List<String> winners =
                left.stream().filter(id -> requests.get(id).join()).toList();

        assertThat(winners).hasSizeLessThan(2);
        String chosen = winners.isEmpty() ? left.get(0) : winners.get(0);
        awaitTrustWithout(chosen, lost);
        assertThat(shop(chosen).order("tea")).isEqualTo(2);
        awaitAllServe("[] [signed by " + chosen + ", tea] of 2");

        start(List.of(lost));
        String content = PATIENTLY
                .ignoreException(ReadUnavailableException.class)
                .until(() -> contentUnlessStopped(lost), Objects::nonNull)
                .orElse(null);
        if (content == null) {
            awaitStopped(List.of(lost));
            trust(chosen);
        } else {
            // The repair can take two snapshots, which compact the log.
            assertThat(status(chosen).firstIndex())
                    .as("the member can only have got a snapshot")
                    .isGreaterThan(lastOfLost);
            assertThat(content).isEqualTo("[] [signed by " + chosen + ", tea] of 2");
        }
        awaitAllServe("[] [signed by " + chosen + ", tea] of 2");
    }

    /** With the node id as the fee, the other members also differ from the chosen one. */
    @ParameterizedTest
    @CsvSource({"2, true, true", "2, false, true", "${raftify.node-id}, false, true", "${raftify.node-id}, true, false"
    })
    @Tag("slow")
    void trustSucceedsWhenAllMembersAreParkedWithoutAConfirmedState(String fee, boolean leading, boolean copying)
            throws IOException {
        fromLeader = copying;
        startCluster(3);
        shop("n1").charge();
        awaitAllServe("[] [fee 1] of 1");
        stopAll();
        for (String id : ports.keySet()) {
            FileSystemUtils.deleteRecursively(root.resolve(id).resolve("snapshots"));
            FileSystemUtils.deleteRecursively(root.resolve(id).resolve("replay"));
        }
        properties.addAll(List.of("--shop.fee=" + fee, "--raftify.deployment.revision=2"));
        start(List.copyOf(ports.keySet()));
        PATIENTLY.until(
                () -> running.keySet().stream().allMatch(id -> status(id).parked() != null));
        String chosen = ports.keySet().stream()
                .filter(id -> status(id).leading() == leading)
                .findFirst()
                .orElse("n1");

        assertThat(trust(chosen).out()).contains("All members serve");

        running.keySet().forEach(id -> assertThat(status(id).parked()).as(id).isNull());
        String charged = fee.equals("2") ? fee : chosen;
        assertThat(shop(others(chosen).get(0)).order("tea")).isEqualTo(2);
        awaitAllServe("[] [fee " + charged + ", tea] of 2");
    }

    @Test
    @Tag("extended")
    void aDisabledCommandIsShownAndCanBeEnabled() throws IOException {
        fromLeader = true;
        startCluster(3);
        String leader = member(true);
        String follower = member(false);
        assertThat(web(follower).succeeds("enable").out()).contains("No command is disabled");

        shop(follower).sign();

        awaitAllServe("[] [signed by " + leader + "] of 1");
        PATIENTLY.untilAsserted(
                () -> assertThat(web(follower).succeeds("status").out()).contains("[shop.sign]", "raftify enable"));
        assertThat(console(follower)).contains("[shop.sign]");
        assertThat(shop(follower).order("tea")).isEqualTo(2);
        assertThat(web(follower).succeeds("enable").out()).contains("All commands are enabled");
        PATIENTLY.untilAsserted(() -> assertThat(node(leader).warnings()).doesNotContainKey("commandsDisabled"));
    }

    /** Starts a cluster in which every member gets another state. Returns the leader, once the others have stopped. */
    private String signOnTheLeader(int size) {
        startCluster(size);
        String leader = member(true);
        shop(leader).sign();
        awaitStopped(others(leader));
        return leader;
    }

    private void awaitTrustWithout(String chosen, String absent) {
        PATIENTLY.untilAsserted(() -> {
            Run run = web(chosen).run("trust", "--keep", chosen, "--timeout", "1");
            assertThat(run.exitCode()).as(run.toString()).isEqualTo(Failure.NOT_YET);
            assertThat(run.err()).contains("no answer from " + absent);
        });
    }

    private void startCluster(int size) {
        IntStream.rangeClosed(1, size).forEach(i -> ports.put("n" + i, FreePorts.one()));
        start(List.copyOf(ports.keySet()));
        awaitAllServe("[] [] of 0");
    }

    /** A member waits for a leader at startup, but logging must not be initialized by two threads at once. */
    private void start(List<String> ids) {
        Map<String, CompletableFuture<WebMember>> starting = new TreeMap<>();
        for (String id : ids) {
            List<String> arguments = new ArrayList<>(properties);
            arguments.add("--raftify.repair.from-leader=" + fromLeader);
            arguments.add("--raftify.node-id=" + id);
            arguments.add("--management.endpoints.web.exposure.include=raft,raftconsole");
            ports.forEach((peer, port) -> arguments.add("--raftify.cluster.peers." + peer + "=127.0.0.1:" + port));
            int created = Shop.CREATED.get();
            CompletableFuture<WebMember> member = CompletableFuture.supplyAsync(
                    () -> WebMember.start(root.resolve(id), List.of(Shop.class), arguments.toArray(String[]::new)),
                    NEW_THREAD);
            starting.put(id, member);
            PATIENTLY.until(() -> Shop.CREATED.get() > created || member.isDone());
        }
        starting.forEach((id, member) -> running.put(id, member.join()));
    }

    private void stop(String id) {
        web(id).close();
        running.remove(id);
    }

    private void restartAll() {
        stopAll();
        start(List.copyOf(ports.keySet()));
    }

    /** Waits for the mark and the seal after the last command, so that the change is found only after the next one. */
    private void changeOutsideACommand(String id, String owner) {
        node(id).readIndex(Duration.ofSeconds(30)).join();
        List<CommittedCommand> commands = node(id).commands(1, 100);
        long last = commands.get(commands.size() - 1).index();
        PATIENTLY.during(Duration.ofMillis(500)).until(() -> node(id).applyingIndex() >= last + 2);
        ((Shop) Objects.requireNonNull(AopProxyUtils.getSingletonTarget(shop(id)))).owners.add(owner);
    }

    private Run trust(String id) {
        return web(id).succeeds("trust", "--keep", id, "--timeout", "90");
    }

    private Run typing(String answer, String id) {
        InputStream before = System.in;
        System.setIn(new ByteArrayInputStream((answer + "\n").getBytes(StandardCharsets.UTF_8)));
        try {
            return web(id).run("trust");
        } finally {
            System.setIn(before);
        }
    }

    private static void assertRefused(Run run, String reason) {
        assertThat(run.exitCode()).as(run.toString()).isEqualTo(Failure.REFUSED);
        assertThat(run.err()).contains(reason);
    }

    private Optional<String> contentUnlessStopped(String id) {
        try {
            return Optional.of(shop(id).content());
        } catch (ReadUnavailableException unavailable) {
            if (String.valueOf(unavailable.getMessage()).contains("differs from that of")) {
                return Optional.empty();
            }
            throw unavailable;
        }
    }

    private void awaitStopped(List<String> ids) {
        for (String id : ids) {
            PATIENTLY.untilAsserted(() -> assertThatExceptionOfType(ReadUnavailableException.class)
                    .isThrownBy(shop(id)::content)
                    .withMessageContaining("differs from that of"));
        }
        awaitPeers(ids);
    }

    private void awaitConnected() {
        awaitPeers(List.of());
    }

    private void awaitPeers(List<String> stopped) {
        PATIENTLY.until(() -> running.keySet().stream()
                .flatMap(id -> status(id).peers().stream())
                .filter(peer -> running.containsKey(peer.nodeId()))
                .allMatch(peer -> peer.connected()
                        && peer.role() != null
                        && (!stopped.contains(peer.nodeId()) || peer.parked() != null)));
    }

    private void awaitAllServe(String content) {
        for (String id : running.keySet()) {
            PATIENTLY.ignoreException(ReadUnavailableException.class).untilAsserted(() -> {
                assertThat(shop(id).content()).isEqualTo(content);
                assertThat(health(id).health().getStatus()).isEqualTo(Status.UP);
            });
        }
    }

    private String member(boolean leading) {
        return PATIENTLY
                .until(
                        () -> running.keySet().stream()
                                .filter(id -> status(id).leading() == leading)
                                .findFirst(),
                        found -> found.isPresent())
                .orElseThrow();
    }

    private List<String> others(String id) {
        return running.keySet().stream().filter(other -> !other.equals(id)).toList();
    }

    private String console(String id) throws IOException {
        try (InputStream data = URI.create(web(id).url() + "/actuator/raftconsole?part=data")
                .toURL()
                .openStream()) {
            return new String(data.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private WebMember web(String id) {
        return Objects.requireNonNull(running.get(id));
    }

    private Shop shop(String id) {
        return web(id).context().getBean(Shop.class);
    }

    private InternalNode node(String id) {
        return web(id).context().getBean(InternalNode.class);
    }

    private NodeStatus status(String id) {
        return node(id).status();
    }

    private RaftHealthIndicator health(String id) {
        return web(id).context().getBean(RaftHealthIndicator.class);
    }
}
