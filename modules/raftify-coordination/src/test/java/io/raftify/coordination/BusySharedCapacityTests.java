package io.raftify.coordination;

import static io.raftify.coordination.TestApplication.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterNode;
import io.raftify.test.RaftClusterTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Beyond the capacity, one sender cannot take everything. */
@NullMarked
@Tag("slow")
@RaftClusterTest(
        classes = BoxOffice.Application.class,
        storage = "memory",
        freshFor = RaftClusterTest.FreshFor.EACH_METHOD,
        timeout = "120s",
        properties = {TestApplication.SERVE_CLIENTS, Workshop.NO_CHECKS})
class BusySharedCapacityTests {

    @BeforeEach
    void prepare(RaftCluster cluster) {
        TestApplication.awaitAdmission(cluster);
    }

    @Test
    void ordersAndLocksSucceedBesideAnImport(RaftCluster cluster) throws InterruptedException {
        RaftClusterNode customer = cluster.follower();
        List<Workshop> importer = List.of(cluster.leader().bean(Workshop.class));

        Arrivals rows = new Arrivals(importer, (shop, id) -> shop.workWithin90Seconds(id, 10)).atOnce(1);
        rows.assertAllSucceed();
        rows.atOnce(2_100);

        assertOrdersAndLockSucceed(customer);
        rows.assertAllSucceed();
        rows.assertAppliedInOrder(importer.get(0).done());
    }

    @Test
    void ordersAndLocksSucceedBesideAClientAtTwiceTheCapacity(RaftCluster cluster) throws InterruptedException {
        List<Workshop> client = List.of(cluster.client().bean(Workshop.class));

        CompletableFuture<Arrivals> flood = new Arrivals(client, (shop, id) -> shop.work(id, 10)).inBackground(200, 20);

        assertOrdersAndLockSucceed(cluster.follower());
        assertThat(flood.join().outcomes()).containsKeys("success", "OverloadedException");
    }

    @Test
    void ordersAndLocksSucceedBesideManyTimers(RaftCluster cluster) throws InterruptedException {
        BoxOffice office = cluster.leader().bean(BoxOffice.class);

        office.plan(BoxOffice.TIMER, 700, 0, 0, null);

        assertOrdersAndLockSucceed(cluster.follower());
        await().atMost(MINUTE).until(() -> office.finished() == 700);
    }

    /** The leader needs the first 7 s to see that calls are late. */
    private static void assertOrdersAndLockSucceed(RaftClusterNode customer) throws InterruptedException {
        List<Workshop> caller = List.of(customer.bean(Workshop.class));
        orders(caller).atRate(10, 7);

        CompletableFuture<Arrivals> later = orders(caller).inBackground(10, 12);
        try (Lease lease = customer.bean(RaftLocks.class)
                .acquire("free", Duration.ofSeconds(10), Duration.ofSeconds(5))
                .orElseThrow()) {
            assertThat(lease.valid()).isTrue();
        }

        Arrivals orders = later.join();
        System.out.println(orders.outcomes());
        assertThat(orders.successTimes().size()).as("%s", orders.outcomes()).isGreaterThanOrEqualTo(120 * 4 / 5);
        orders.assertOutcomesMatch(caller.get(0).done());
    }

    private static Arrivals orders(List<Workshop> caller) {
        return new Arrivals(caller, (shop, id) -> shop.workOnce("order-" + id, id, 1));
    }

    @Test
    void effectsReturnAllTicketsInARushThatStillGrantsItsOwnLock(RaftCluster cluster) throws InterruptedException {
        RaftClusterNode leader = cluster.leader();
        BoxOffice office = leader.bean(BoxOffice.class);
        office.plan(BoxOffice.EXPIRE, 48, 7_000, 200, null);

        rush(leader).atRate(40, 10);
        CompletableFuture<Arrivals> rest = rush(leader).inBackground(40, 10);
        try (Lease lease = leader.bean(RaftLocks.class)
                .acquire("free", Duration.ofSeconds(10), Duration.ofSeconds(20))
                .orElseThrow()) {
            assertThat(lease.valid()).isTrue();
        }

        assertThat(rest.join().outcomes()).containsKeys("success", "OverloadedException");
        await().atMost(MINUTE).untilAsserted(() -> assertThat(office.finished()).isEqualTo(48));
    }

    @Test
    void effectsKeepFinishingInARush(RaftCluster cluster) {
        RaftClusterNode leader = cluster.leader();
        BoxOffice office = leader.bean(BoxOffice.class);
        office.plan(BoxOffice.RECORD, 200, 6_000, 0, null);

        Arrivals rush = rush(leader).atRate(40, 30);

        int finished = office.finished();
        System.out.println(finished + " effects have finished beside " + rush.outcomes());
        assertThat(finished).isGreaterThanOrEqualTo(100);
    }

    /** Forty of these calls a second are twice the capacity. */
    private static Arrivals rush(RaftClusterNode member) {
        return new Arrivals(List.of(member.bean(Workshop.class)), (shop, id) -> shop.work(id, 50));
    }
}
