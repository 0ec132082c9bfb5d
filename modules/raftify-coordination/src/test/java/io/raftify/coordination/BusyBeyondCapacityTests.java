package io.raftify.coordination;

import static io.raftify.coordination.Arrivals.onAllMembers;
import static io.raftify.coordination.TestApplication.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.node.ClusterChange;
import io.raftify.node.OverloadedException;
import io.raftify.seam.InternalNode;
import io.raftify.test.ApplicationVersion;
import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterClient;
import io.raftify.test.RaftClusterNode;
import io.raftify.test.RaftClusterTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Beyond its capacity, the cluster keeps answering commands and refuses the rest. */
@NullMarked
@Tag("slow")
@RaftClusterTest(
        classes = Workshop.Application.class,
        freshFor = RaftClusterTest.FreshFor.EACH_METHOD,
        timeout = "120s",
        properties = {TestApplication.SERVE_CLIENTS, Workshop.NO_CHECKS})
class BusyBeyondCapacityTests {

    @BeforeEach
    void prepare(RaftCluster cluster) {
        Workshop.queryEnds = new CompletableFuture<>();
        TestApplication.awaitAdmission(cluster);
    }

    @AfterEach
    void endQuery() {
        Workshop.queryEnds.complete(true);
    }

    @Test
    void burstOnAllMembersIsPartlyRefusedAndDeposesNobody(RaftCluster cluster) {
        InternalNode leader = cluster.leader().bean(InternalNode.class);
        long term = leader.status().term();
        List<Workshop> members = onAllMembers(cluster);
        CompletableFuture<Arrivals> queries = new Arrivals(members, (shop, id) -> shop.count()).inBackground(10, 25);

        Arrivals calls = new Arrivals(members, (shop, id) -> shop.work(id, 10))
                .atRate(50, 3)
                .atRate(300, 12);
        String notice = leader.warnings().get("overloaded");
        assertThat(leader.applyUtilization()).isBetween(0.5, 1.0);
        assertThat(leader.operatorWarnings()).doesNotContainKey("overloaded");
        calls.atRate(50, 10);
        Arrivals later = new Arrivals(members, (shop, id) -> shop.work(id, 10)).atRate(50, 3);

        calls.assertExcessIsRefused();
        later.assertAllSucceed();
        queries.join().assertAllSucceed();
        calls.assertOutcomesMatch(members.get(0).done());
        assertThat(leader.status().term()).isEqualTo(term);
        assertThat(notice).contains("refused");
        await().atMost(MINUTE).until(() -> !leader.warnings().containsKey("overloaded"));
    }

    @Test
    void shortTimeoutIsProtectedOnceTheBacklogIsMeasured(RaftCluster cluster) {
        List<Workshop> members = onAllMembers(cluster);
        new Arrivals(members, (shop, id) -> shop.workSoon(id, 10)).atRate(50, 2).atRate(300, 4);

        new Arrivals(members, (shop, id) -> shop.workSoon(id, 10))
                .atRate(300, 8)
                .assertExcessIsRefused();
    }

    @ParameterizedTest
    @CsvSource({"10, 5s, 12", "2, 5s, 12", "10, 30s, 25"})
    void burstThroughAClientIsPartlyRefusedAndItsLockHolds(int millis, String timeout, int seconds, RaftCluster cluster)
            throws InterruptedException {
        RaftClusterClient client = cluster.client("raftify.client.timeout=" + timeout);
        List<Workshop> caller = List.of(client.bean(Workshop.class));
        int capacity = 1_000 / millis;
        try (Lease lease = client.bean(RaftLocks.class)
                .acquire("sale", Duration.ofSeconds(10), MINUTE)
                .orElseThrow()) {
            CompletableFuture<Arrivals> queries =
                    new Arrivals(caller, (shop, id) -> shop.count()).inBackground(10, seconds + 10);

            Arrivals calls = new Arrivals(caller, (shop, id) -> shop.work(id, millis))
                    .atRate(capacity / 2, 3)
                    .atRate(3 * capacity, seconds)
                    .atRate(capacity / 2, 10);
            Arrivals later = new Arrivals(caller, (shop, id) -> shop.work(id, millis)).atRate(capacity / 2, 3);

            calls.assertExcessIsRefused();
            later.assertAllSucceed();
            queries.join().assertAllSucceed();
            calls.assertOutcomesMatch(caller.get(0).done());
            assertThat(lease.valid()).isTrue();
        }
    }

    @Test
    void callersThatGiveUpLeaveNoMoreCommandsThanMaxPending(RaftCluster cluster) {
        cluster.startOver(ApplicationVersion.current()
                .withProperties("raftify.proposal.max-pending=200", "raftify.election.step-aside-after=80s"));
        Workshop.appointLeader(cluster);
        RaftClusterNode leader = cluster.leader();
        Workshop caller = leader.bean(Workshop.class);
        caller.workWithin30Seconds(0, 0).join();
        new Thread(caller::longQuery).start();
        await().atMost(MINUTE).until(() -> Workshop.queryEnds.getNumberOfDependents() > 0);

        Arrivals calls = new Arrivals(List.of(caller), (shop, id) -> shop.workSoon(id, 0)).atRate(300, 3);
        assertThat(calls.outcomes()).containsOnlyKeys("OutcomeUnknownException", "OverloadedException");
        endQuery();

        await().atMost(MINUTE).until(() -> leader.bean(InternalNode.class).pendingProposals() == 0);
        assertThat(caller.count().join() - 1).isBetween(1, 200);
    }

    @Test
    void outcomesStayTrueThroughChangesOfLeaderAndRefusalsUseNoKey(RaftCluster cluster) {
        Arrivals calls = new Arrivals(onAllMembers(cluster), (shop, id) -> shop.workOnce("key-" + id, id, 10));
        calls.atRate(50, 1).atRate(300, 4);

        CompletableFuture<Void> handOver = cluster.leader()
                .bean(InternalNode.class)
                .change(ClusterChange.lead(cluster.follower().id()), MINUTE);
        calls.atRate(300, 5);
        handOver.join();

        cluster.cut(cluster.leader());
        calls.atRate(300, 5);
        cluster.heal();
        calls.atRate(300, 5);

        RaftClusterNode stalled = cluster.leader();
        new Thread(stalled.bean(Workshop.class)::longQuery).start();
        await().atMost(MINUTE).until(() -> {
            calls.atRate(300, 1);
            return !stalled.status().leading();
        });
        System.out.println(calls.atRate(300, 3).outcomes());
        endQuery();
        cluster.awaitAgreement();

        Workshop leader = cluster.leader().bean(Workshop.class);
        calls.assertOutcomesMatch(leader.done());
        long refused = calls.idsThatFailedWith(OverloadedException.class).get(0);
        leader.workOnce("key-" + refused, -refused, 0).join();
        assertThat(leader.done()).contains(-refused);
    }
}
