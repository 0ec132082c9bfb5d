package io.raftify.coordination;

import static io.raftify.coordination.Arrivals.onAllMembers;
import static io.raftify.coordination.TestApplication.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.node.ClusterChange;
import io.raftify.node.RaftNode;
import io.raftify.test.ApplicationVersion;
import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterNode;
import io.raftify.test.RaftClusterTest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Load that the cluster can answer in time is not refused, and keeps its order. */
@NullMarked
@Tag("slow")
@RaftClusterTest(
        classes = Workshop.Application.class,
        freshFor = RaftClusterTest.FreshFor.EACH_METHOD,
        timeout = "120s",
        properties = {TestApplication.SERVE_CLIENTS, Workshop.NO_CHECKS})
class BusyWithinCapacityTests {

    private static final ApplicationVersion NEXT_BUILD =
            ApplicationVersion.current().withProperties("raftify.deployment.revision=2");

    @BeforeEach
    void warmUp(RaftCluster cluster) {
        Workshop.queryEnds = new CompletableFuture<>();
        new Arrivals(onAllMembers(cluster), (shop, id) -> shop.workWithin30Seconds(id, 0))
                .atOnce(600)
                .assertAllSucceed();
    }

    @AfterEach
    void endQuery() {
        Workshop.queryEnds.complete(true);
    }

    @Test
    void burstOfFourAndAHalfSecondsSucceeds(RaftCluster cluster) {
        new Arrivals(onAllMembers(cluster), (shop, id) -> shop.work(id, 100))
                .atOnce(45)
                .assertAllSucceed();
    }

    @Test
    void burstOfEightySecondsSucceedsWithALongerTimeout(RaftCluster cluster) {
        new Arrivals(onAllMembers(cluster), (shop, id) -> shop.workWithin90Seconds(id, 200))
                .atOnce(400)
                .assertAllSucceed();
    }

    @Test
    void slowRunsDoNotGetFastRunsRefused(RaftCluster cluster) {
        Workshop leader = cluster.leader().bean(Workshop.class);
        Arrivals fast = new Arrivals(onAllMembers(cluster), (shop, id) -> shop.work(id, 1));

        CompletableFuture<Integer> cold = leader.work(0, 2_000);
        fast.atRate(300, 3).assertAllSucceed();
        cold.join();

        leader.work(0, 1_500).join();
        leader.work(0, 1_500).join();
        fast.atOnce(900).assertAllSucceed();
    }

    @Test
    void callsSucceedThroughAStallOfAllMembers(RaftCluster cluster) {
        Arrivals calls = new Arrivals(onAllMembers(cluster), (shop, id) -> shop.work(id, 20)).atRate(35, 2);

        CompletableFuture<Integer> stall = cluster.leader().bean(Workshop.class).work(0, 3_000);

        calls.atRate(35, 10).assertAllSucceed();
        stall.join();
    }

    @Test
    void callsSucceedWhileAStalledLeaderStepsAside(RaftCluster cluster) {
        RaftClusterNode leader = cluster.leader();
        Arrivals calls = new Arrivals(onAllMembers(cluster), (shop, id) -> shop.work(id, 20)).atRate(35, 2);

        new Thread(leader.bean(Workshop.class)::longQuery).start();

        calls.atRate(35, 10).assertAllSucceed();
        assertThat(cluster.leader()).isNotEqualTo(leader);
    }

    @Test
    void futuresKeepTheirOrderAcrossAHandOver(RaftCluster cluster) {
        for (int round = 0; round < 2; round++) {
            List<Arrivals> callers = onAllMembers(cluster).stream()
                    .map(member -> new Arrivals(List.of(member), (shop, id) -> shop.workWithin30Seconds(id, 10)))
                    .toList();
            callers.forEach(caller -> caller.atOnce(30).assertAllSucceed());
            callers.forEach(caller -> caller.atOnce(100));

            cluster.leader()
                    .bean(RaftNode.class)
                    .change(ClusterChange.lead(cluster.follower().id()), MINUTE)
                    .join();

            for (Arrivals caller : callers) {
                caller.assertAllSucceed();
                caller.assertAppliedInOrder(
                        cluster.leader().bean(Workshop.class).done());
            }
        }
    }

    @Test
    void callsSucceedInOrderThroughAHoldAndASwitch(RaftCluster cluster) {
        RaftClusterNode leader = cluster.leader();
        Workshop caller = leader.bean(Workshop.class);
        Arrivals calls = new Arrivals(List.of(caller), (shop, id) -> shop.work(id, 20));
        RaftClusterNode[] followers =
                cluster.nodes().stream().filter(node -> !node.equals(leader)).toArray(RaftClusterNode[]::new);
        cluster.deploy(NEXT_BUILD, followers[0]);

        CompletableFuture<Void> deployed = CompletableFuture.runAsync(
                () -> cluster.deploy(NEXT_BUILD, followers[1]), task -> new Thread(task).start());
        while (!deployed.isDone()) {
            calls.atRate(35, 1);
        }
        deployed.join();

        calls.atRate(35, 8).assertAllSucceed();
        assertThat(caller.work(0, 0).join()).as("the deciding build").isEqualTo(2);
        calls.assertAppliedInOrder(cluster.leader().bean(Workshop.class).done());
    }

    @Test
    void clientRetriesABurstThroughASmallMaxPending(RaftCluster cluster) {
        cluster.startOver(ApplicationVersion.current().withProperties("raftify.proposal.max-pending=50"));
        Workshop client = cluster.client("raftify.client.timeout=30s").bean(Workshop.class);

        new Arrivals(List.of(client), (shop, id) -> shop.work(id, 5))
                .atOnce(1_500)
                .assertAllSucceed();
    }

    @ParameterizedTest
    @ValueSource(strings = {"200ms", "10m"})
    void clientWorksWithAVeryShortOrVeryLongTimeout(String timeout, RaftCluster cluster) {
        Workshop client = cluster.client("raftify.client.timeout=" + timeout).bean(Workshop.class);

        // The first calls may use up 200 ms while they connect.
        await().atMost(MINUTE)
                .untilAsserted(() -> new Arrivals(List.of(client), (shop, id) -> shop.work(id, 20))
                        .atRate(10, 1)
                        .assertAllSucceed());
    }
}
