package io.raftify.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.ReadConsistency;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.ClusterChange;
import io.raftify.node.RaftNode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** The leader goes while a follower is in a query, which ends only after the test. Commands must not wait for it. */
@RaftClusterTest(
        classes = BusyFollowerTests.App.class,
        properties = {"raftify.proposal.timeout=20s", "raftify.election.timeout=3s"})
@Tag("slow")
class BusyFollowerTests {

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private RaftClusterNode leader;
    private RaftClusterNode busy;
    private RaftClusterNode idle;

    RaftCluster cluster;

    @BeforeEach
    void startAQuery() {
        leader = cluster.awaitLeader();
        leader.bean(Counter.class).increment();
        cluster.awaitAgreement();
        // The first in the order of node ids has the first turn.
        List<RaftClusterNode> followers =
                cluster.nodes().stream().filter(node -> !node.equals(leader)).toList();
        busy = followers.get(0);
        idle = followers.get(1);
        CompletableFuture<Boolean> entered = new CompletableFuture<>();
        Counter counter = busy.bean(Counter.class);
        new Thread(() -> counter.report(() -> {
                    entered.complete(true);
                    released.orTimeout(2, TimeUnit.MINUTES).join();
                }))
                .start();
        entered.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
    }

    @AfterEach
    void endTheQuery() {
        released.complete(true);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theIdleFollowerSucceedsAKilledLeader(boolean commandWaits) {
        if (commandWaits) {
            leader.bean(Counter.class).increment();
        }
        int count = idle.bean(Counter.class).count();

        cluster.kill(leader);

        assertThat(idle.bean(Counter.class).increment()).isEqualTo(count + 1);
        assertThat(node(idle).status().leading()).isTrue();
    }

    @Test
    void aBusyFollowerWithTheLongestLogPassesTheLeadershipOn() {
        cluster.cutOneWay(leader, idle);
        int count = leader.bean(Counter.class).increment();

        cluster.kill(leader);

        assertThat(idle.bean(Counter.class).increment()).isEqualTo(count + 1);
        assertThat(node(idle).status().leading()).isTrue();
        released.complete(true);
        assertThat(busy.bean(Counter.class).count()).isEqualTo(count + 1);
    }

    @Test
    void aLeaderThatStopsHandsOverToTheIdleFollower() {
        int count = idle.bean(Counter.class).count();

        cluster.stop(leader);

        assertThat(idle.bean(Counter.class).increment()).isEqualTo(count + 1);
    }

    @Test
    void aMemberThatTheOperatorChoseKeepsTheLeadership() {
        node(leader).change(ClusterChange.lead(busy.id()), PATIENCE).join();

        await().during(Duration.ofSeconds(2))
                .atMost(PATIENCE)
                .until(() -> node(busy).status().leading());
    }

    private static RaftNode node(RaftClusterNode member) {
        return member.bean(RaftNode.class);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import(Counter.class)
    static class App {}

    static class Counter {

        @ReplicatedState
        private int count;

        @ReplicatedCommand("counter.increment")
        public int increment() {
            return ++count;
        }

        @ReplicatedQuery
        public int count() {
            return count;
        }

        @ReplicatedQuery(ReadConsistency.LOCAL)
        public int report(Runnable work) {
            work.run();
            return count;
        }
    }
}
