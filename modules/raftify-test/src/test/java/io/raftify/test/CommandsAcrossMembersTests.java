package io.raftify.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReadConsistency;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.ProposalRejectedException;
import io.raftify.replication.CommandOutcomes;
import io.raftify.replication.ResultTooLargeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/**
 * What the callers of beans can rely on when answers are lost, leaders change and members restart. Frames are nearly the smallest
 * that may be configured.
 */
@RaftClusterTest(
        classes = CommandsAcrossMembersTests.App.class,
        properties = {
            "raftify.proposal.timeout=30s",
            "raftify.read.timeout=30s",
            "raftify.proposal.max-size=4KB",
            "raftify.transport.max-frame-size=1052672B"
        })
@Tag("slow")
class CommandsAcrossMembersTests {

    /** Of a result in bytes; what is written has five more. */
    private static final int LARGEST = 1_000_000 - 5;

    private final String name = "name " + System.nanoTime();

    RaftCluster cluster;

    @Test
    void whatBecameOfACallIsTheSameAtEveryMemberAlsoAfterARestartOfAll() throws Exception {
        RaftClusterNode leader = cluster.awaitLeader();
        RaftClusterNode caller = cluster.follower();
        Till till = caller.bean(Till.class);
        UUID order = UUID.randomUUID();
        assertThat(till.order(order, name)).isEqualTo(1);

        // The calls reach the leader, but no answer comes back.
        cluster.cutOneWay(leader, caller);
        CompletableFuture<OutcomeUnknownException> added = unknown(() -> till.addSoon(name, 10));
        CompletableFuture<OutcomeUnknownException> refused = unknown(() -> till.refuseSoon(name));
        String value = added.get(30, TimeUnit.SECONDS).commandId();
        String exception = refused.get(30, TimeUnit.SECONDS).commandId();
        cluster.heal();
        assertThat(added.join().resolve()).isEqualTo(11);

        for (int start = 0; start < 2; start++) {
            for (RaftClusterNode node : cluster.nodes()) {
                CommandOutcomes outcomes = node.bean(CommandOutcomes.class);
                assertThat(outcomes.resolve(value)).as("at %s", node).isEqualTo(11);
                assertThatExceptionOfType(IllegalStateException.class)
                        .as("at %s", node)
                        .isThrownBy(() -> outcomes.resolve(exception))
                        .withMessage("refused " + name);
                assertThat(node.bean(Till.class).order(order, name)).isEqualTo(1);
                assertThat(node.bean(Till.class).sum(name)).isEqualTo(11);
            }
            restartAll();
        }
    }

    @Test
    void aCallThatOnlyALeaderHasThatWasCutOffIsNotAppliedAfterItWasResolved() throws Exception {
        RaftClusterNode cutOff = cluster.awaitLeader();
        Till till = cutOff.bean(Till.class);
        assertThat(till.add(name, 1)).isEqualTo(1);

        cluster.cut(cutOff);
        OutcomeUnknownException unknown = unknown(() -> till.addSoon(name, 10)).get(30, TimeUnit.SECONDS);

        assertThatExceptionOfType(ProposalRejectedException.class)
                .isThrownBy(() -> cluster.leader().bean(CommandOutcomes.class).resolve(unknown.commandId()));
        cluster.heal();
        cluster.awaitAgreement();
        assertThatExceptionOfType(ProposalRejectedException.class).isThrownBy(unknown::resolve);
        assertThat(till.sum(name)).isEqualTo(1);
    }

    @Test
    void aCallerThatIsInterruptedCanResolveItsCall() throws Exception {
        RaftClusterNode leader = cluster.awaitLeader();
        RaftClusterNode caller = cluster.follower();
        Till till = caller.bean(Till.class);
        assertThat(till.add(name, 1)).isEqualTo(1);
        cluster.cutOneWay(leader, caller);
        CompletableFuture<Throwable> thrown = new CompletableFuture<>();
        Thread thread = new Thread(() -> thrown.complete(catchThrowable(() -> till.add(name, 10))));
        thread.start();
        Patience.await(
                "the command to be applied",
                Duration.ofSeconds(30),
                () -> leader.bean(Till.class).sumHere(name) == 11 ? null : "it was not");

        thread.interrupt();

        OutcomeUnknownException unknown = (OutcomeUnknownException) thrown.get(30, TimeUnit.SECONDS);
        cluster.heal();
        assertThat(unknown.resolve()).isEqualTo(11);
        assertThat(till.add(name, 100)).isEqualTo(111);
    }

    /** Every value that the counter ever had then belongs to exactly one call. */
    @Test
    void callsAtAllMembersThroughLeaderChangesAreAppliedOnceEach() throws Exception {
        AtomicBoolean enough = new AtomicBoolean();
        List<CompletableFuture<List<Integer>>> callers = new ArrayList<>();
        for (RaftClusterNode node : cluster.nodes()) {
            Till till = node.bean(Till.class);
            callers.add(CompletableFuture.supplyAsync(() -> {
                List<Integer> values = new ArrayList<>();
                while (!enough.get()) {
                    values.add(till.add(name, 1));
                }
                return values;
            }));
        }
        try {
            for (int change = 0; change < 2; change++) {
                RaftClusterNode former = cluster.awaitLeader();
                cluster.cut(former);
                Till successor = cluster.leader().bean(Till.class);
                int since = successor.sum(name);
                Patience.await(
                        "calls at the next leader",
                        Duration.ofSeconds(30),
                        () -> successor.sumHere(name) > since ? null : "none");
                cluster.heal();
            }
        } finally {
            enough.set(true);
        }

        List<Integer> values = new ArrayList<>();
        for (CompletableFuture<List<Integer>> each : callers) {
            values.addAll(each.get(60, TimeUnit.SECONDS));
        }
        assertThat(values)
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.rangeClosed(1, values.size()).boxed().toList());
        assertThat(cluster.leader().bean(Till.class).sum(name)).isEqualTo(values.size());
    }

    @Test
    void callsWithOneKeyAtAllMembersAreOneCall() throws Exception {
        for (int calls = 1; calls <= 20; calls++) {
            UUID key = UUID.randomUUID();
            List<CompletableFuture<Integer>> placed = new ArrayList<>();
            for (RaftClusterNode node : cluster.nodes()) {
                Till till = node.bean(Till.class);
                placed.add(CompletableFuture.supplyAsync(() -> till.order(key, name)));
            }
            for (CompletableFuture<Integer> each : placed) {
                assertThat(each.get(30, TimeUnit.SECONDS)).isEqualTo(calls);
            }
        }
        assertThat(cluster.leader().bean(Till.class).sum(name)).isEqualTo(20);
    }

    @Test
    void aResultAtTheLimitComesBackAtEveryMemberAndOneBeyondItRollsItsCommandBack() {
        int printed = 0;
        for (RaftClusterNode node : cluster.nodes()) {
            Till till = node.bean(Till.class);

            assertThat(till.print(name, LARGEST)).as("at %s", node).hasSize(LARGEST);
            assertThat(till.sum(name)).isEqualTo(++printed);

            assertThatExceptionOfType(ResultTooLargeException.class)
                    .as("at %s", node)
                    .isThrownBy(() -> till.print(name, LARGEST + 1))
                    .withMessageContaining("'till.print'")
                    .withMessageContaining("has 1000001 bytes")
                    .withMessageContaining("at most 1000000");
            assertThat(till.sum(name)).isEqualTo(printed);
        }
    }

    /** What the call throws, on a thread of its own. */
    private static CompletableFuture<OutcomeUnknownException> unknown(Runnable call) {
        return CompletableFuture.supplyAsync(() -> {
            Throwable thrown = catchThrowable(call::run);
            assertThat(thrown).isInstanceOf(OutcomeUnknownException.class);
            OutcomeUnknownException unknown = (OutcomeUnknownException) thrown;
            assertThat(unknown.commandId()).as("the id in: %s", unknown).isNotNull();
            return unknown;
        });
    }

    private void restartAll() {
        RaftClusterNode[] all = cluster.nodes().toArray(RaftClusterNode[]::new);
        cluster.kill(all);
        cluster.restart(all);
        cluster.awaitLeader();
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import(Till.class)
    static class App {}

    static class Till {

        @ReplicatedState
        private final Map<String, Integer> sums = new TreeMap<>();

        @ReplicatedCommand("till.add")
        public int add(String name, int amount) {
            return sums.merge(name, amount, Integer::sum);
        }

        @ReplicatedCommand(value = "till.add-soon", timeout = "800ms")
        public int addSoon(String name, int amount) {
            return sums.merge(name, amount, Integer::sum);
        }

        @ReplicatedCommand(value = "till.refuse-soon", timeout = "800ms")
        public void refuseSoon(String name) {
            throw new IllegalStateException("refused " + name);
        }

        @ReplicatedCommand("till.order")
        public int order(@IdempotencyKey @Nullable UUID key, String name) {
            return sums.merge(name, 1, Integer::sum);
        }

        @ReplicatedCommand("till.print")
        public byte[] print(String name, int length) {
            sums.merge(name, 1, Integer::sum);
            return new byte[length];
        }

        @ReplicatedQuery
        public int sum(String name) {
            return sums.getOrDefault(name, 0);
        }

        @ReplicatedQuery(ReadConsistency.LOCAL)
        public int sumHere(String name) {
            return sums.getOrDefault(name, 0);
        }
    }
}
