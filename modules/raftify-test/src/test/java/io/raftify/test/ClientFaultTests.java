package io.raftify.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.ReadConsistency;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.RaftException;
import io.raftify.node.ReadUnavailableException;
import io.raftify.replication.CommandOutcomes;
import io.raftify.replication.SessionToken;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;

/** What the callers on a client can rely on when responses are lost and members fail. */
@NullMarked
@Tag("extended")
@RaftClusterTest(
        classes = ClientFaultTests.App.class,
        timeout = "120s",
        properties = {"raftify.client.timeout=60s", "raftify.proposal.timeout=60s", "raftify.read.timeout=60s"})
class ClientFaultTests {

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final String name = UUID.randomUUID().toString();

    @EnableAutoConfiguration
    @Import(Inventory.class)
    static class App {}

    static class Inventory {

        @ReplicatedState
        private final Map<String, Integer> stock = new TreeMap<>();

        @ReplicatedCommand("inventory.add")
        public int add(String item, int amount) {
            return stock.merge(item, amount, Integer::sum);
        }

        @ReplicatedCommand(value = "inventory.add-soon", timeout = "3s")
        public int addSoon(String item, int amount) {
            return stock.merge(item, amount, Integer::sum);
        }

        @ReplicatedCommand(value = "inventory.discard-soon", timeout = "3s")
        public void discardSoon(String item) {
            throw new IllegalStateException("still in stock: " + stock.merge(item, 1, Integer::sum));
        }

        @ReplicatedQuery
        public int available(String item) {
            return stock.getOrDefault(item, 0);
        }

        @ReplicatedQuery(ReadConsistency.LOCAL)
        public int lastKnown(String item) {
            return stock.getOrDefault(item, 0);
        }
    }

    /** The example of docs/testing.md. */
    @Test
    void aClientAddsOnce(RaftCluster cluster) {
        RaftClusterClient client = cluster.client();
        client.loseResponses(0.5, 42);
        cluster.kill(cluster.leader());
        client.bean(Inventory.class).add("pen", 5);
        assertThat(cluster.leader().bean(Inventory.class).available("pen")).isEqualTo(5);
    }

    @Test
    void callsAreAppliedOnceWhileResponsesAreLostAndTheLeaderStops(RaftCluster cluster) {
        long seed = Long.getLong("raftify.test.seed", 1);
        System.out.println("Seed: " + seed);
        RaftClusterClient client = cluster.client();
        client.loseResponses(0.1, seed);

        try (Load load = new Load(client.bean(Inventory.class))) {
            load.awaitProgress();
            cluster.stop(cluster.leader());
            load.awaitProgress();
            await().atMost(PATIENCE).until(() -> client.lostResponses() >= 10);
        }
    }

    @Test
    @Tag("slow")
    void callsAreAppliedOnceThroughKilledFrozenAndPartitionedMembers(RaftCluster cluster) {
        RaftClusterClient client = cluster.client("raftify.client.timeout=30s");

        try (Load load = new Load(client.bean(Inventory.class))) {
            load.awaitProgress();
            RaftClusterNode frozen = cluster.leader();
            cluster.pause(frozen);
            load.awaitProgress();
            // It now receives the calls that were applied elsewhere meanwhile.
            cluster.resume(frozen);
            load.awaitProgress();

            RaftClusterNode killed = cluster.awaitLeader();
            cluster.kill(killed);
            load.awaitProgress();
            cluster.restart(killed);

            cluster.cut(cluster.awaitLeader());
            load.awaitProgress();
            cluster.heal();
            load.awaitProgress();
        }
    }

    @Test
    @Tag("slow")
    void aClientOutlivesARestartOfAllMembersAndItsCallsMeanwhileAreRejected(RaftCluster cluster) {
        RaftClusterNode[] all = cluster.nodes().toArray(RaftClusterNode[]::new);
        cluster.kill(all);
        Inventory inventory = cluster.client().bean(Inventory.class);

        assertThatThrownBy(() -> inventory.addSoon(name, 10)).isInstanceOf(ProposalRejectedException.class);

        cluster.restart(all);
        assertThat(inventory.add(name, 1)).isOne();
        cluster.stop(all);
        cluster.restart(all);
        assertThat(inventory.add(name, 1)).isEqualTo(2);
    }

    @Test
    @Tag("slow")
    void aCallThatWasNeverSentIsRejectedAndNeverApplied(RaftCluster cluster) {
        cluster.nodes().forEach(cluster::cut);
        Inventory inventory = cluster.client().bean(Inventory.class);

        assertThatThrownBy(() -> inventory.addSoon(name, 10)).isInstanceOf(ProposalRejectedException.class);

        cluster.heal();
        assertThat(inventory.add(name, 1)).isOne();
    }

    @Test
    @Tag("slow")
    void aCallWhoseResponsesAreAllLostIsUnknownAndResolves(RaftCluster cluster) throws Exception {
        RaftClusterClient client = cluster.client();
        Inventory inventory = client.bean(Inventory.class);
        inventory.add(name, 1);
        client.loseResponses(1, 0);

        OutcomeUnknownException added = unknown(() -> inventory.addSoon(name, 10));
        assertThatThrownBy(added::resolve).isInstanceOf(OutcomeUnknownException.class);
        cluster.heal();
        assertThat(resolved(added)).isEqualTo(11);
        assertThat(client.bean(CommandOutcomes.class).resolve(Objects.requireNonNull(added.commandId())))
                .isEqualTo(11);

        client.loseResponses(1, 0);
        OutcomeUnknownException thrown = unknown(() -> inventory.discardSoon(name));
        cluster.heal();
        assertThat(resolved(thrown))
                .isInstanceOf(IllegalStateException.class)
                .hasToString("java.lang.IllegalStateException: still in stock: 12");
        assertThat(inventory.available(name)).isEqualTo(11);
    }

    @Test
    @Tag("slow")
    void aCallThatWaitsBehindAPartitionIsUnknownAndAppliedOnce(RaftCluster cluster) {
        RaftClusterClient client = cluster.client();
        Inventory inventory = client.bean(Inventory.class);
        inventory.add(name, 1);
        client.cut();

        Throwable failure = catchThrowable(() -> inventory.addSoon(name, 10));
        assertThat(cluster.leader().bean(Inventory.class).available(name)).isOne();
        cluster.heal();

        // If the client was just changing its stream, it has not sent the call.
        if (failure instanceof OutcomeUnknownException unknown) {
            assertThat(resolved(unknown)).isEqualTo(11);
            assertThat(inventory.available(name)).isEqualTo(11);
        } else {
            assertThat(failure).isInstanceOf(ProposalRejectedException.class);
            assertThat(inventory.available(name)).isOne();
        }
    }

    @Test
    @Tag("slow")
    void aKilledClientSendsNothingMore(RaftCluster cluster) {
        RaftClusterClient client = cluster.client();
        Inventory inventory = client.bean(Inventory.class);
        inventory.add(name, 1);
        client.cut();
        assertThatThrownBy(() -> inventory.addSoon(name, 10)).isInstanceOf(RaftException.class);

        client.kill();
        cluster.heal();

        assertThat(client.running()).isFalse();
        assertThat(cluster.client().bean(Inventory.class).add(name, 1)).isEqualTo(2);
    }

    @Test
    @Tag("slow")
    void aSessionTokenKeepsAnotherClientFromReadingOlderState(RaftCluster cluster) {
        RaftClusterNode stale = cluster.follower();
        RaftClusterNode[] others =
                cluster.nodes().stream().filter(node -> node != stale).toArray(RaftClusterNode[]::new);
        RaftClusterClient writer = cluster.client();
        RaftClusterClient reader = cluster.client("raftify.client.timeout=3s");
        Inventory read = reader.bean(Inventory.class);
        writer.cut(stale);
        reader.cut(others);
        for (RaftClusterNode other : others) {
            cluster.cutOneWay(other, stale);
        }
        String token;
        try (SessionToken session = SessionToken.begin()) {
            writer.bean(Inventory.class).add(name, 5);
            token = session.token();
        }

        assertThat(lastKnown(read)).isZero();
        try (SessionToken session = SessionToken.resume(token)) {
            assertThat(session.index()).isPositive();
            assertThatThrownBy(() -> read.lastKnown(name)).isInstanceOf(ReadUnavailableException.class);
            cluster.heal();
            assertThat(lastKnown(read)).isEqualTo(5);
        }
    }

    /** The first answer, on this thread. */
    private int lastKnown(Inventory inventory) {
        return await().pollInSameThread()
                .atMost(PATIENCE)
                .ignoreException(ReadUnavailableException.class)
                .until(() -> inventory.lastKnown(name), any -> true);
    }

    private static OutcomeUnknownException unknown(Runnable call) {
        return Objects.requireNonNull(catchThrowableOfType(OutcomeUnknownException.class, call::run));
    }

    /** The value, or the exception of the command. */
    private static Object resolved(OutcomeUnknownException unknown) {
        return await().atMost(PATIENCE)
                .ignoreException(OutcomeUnknownException.class)
                .until(
                        () -> {
                            try {
                                return Objects.requireNonNull(unknown.resolve());
                            } catch (IllegalStateException thrown) {
                                return thrown;
                            }
                        },
                        any -> true);
    }

    /** Callers that count up. Closing checks that each value of the counter belongs to exactly one call. */
    private final class Load implements AutoCloseable {

        private final Inventory inventory;
        private final Queue<Integer> values = new ConcurrentLinkedQueue<>();
        private final AtomicBoolean enough = new AtomicBoolean();
        private final List<CompletableFuture<Void>> callers;

        Load(Inventory inventory) {
            this.inventory = inventory;
            this.callers = IntStream.range(0, 8)
                    .mapToObj(each -> CompletableFuture.runAsync(this::count, task -> new Thread(task).start()))
                    .toList();
        }

        private void count() {
            while (!enough.get()) {
                values.add(inventory.add(name, 1));
            }
        }

        void awaitProgress() {
            int goal = values.size() + 100;
            await().atMost(PATIENCE)
                    .until(() -> values.size() >= goal || callers.stream().anyMatch(CompletableFuture::isDone));
        }

        @Override
        public void close() {
            enough.set(true);
            callers.forEach(CompletableFuture::join);
            assertThat(values.stream().sorted().toList())
                    .isEqualTo(IntStream.rangeClosed(1, values.size()).boxed().toList());
            assertThat(inventory.available(name)).isEqualTo(values.size());
        }
    }
}
