package io.raftify.coordination;

import static io.raftify.coordination.TestApplication.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A few slow runs do not get commands refused that are in time. */
@NullMarked
@Tag("slow")
@RaftClusterTest(
        classes = Workshop.Application.class,
        storage = "memory",
        freshFor = RaftClusterTest.FreshFor.EACH_METHOD,
        timeout = "120s",
        properties = Workshop.NO_CHECKS)
class BusyEstimatedCapacityTests {

    @BeforeEach
    void prepare(RaftCluster cluster) {
        TestApplication.awaitAdmission(cluster);
    }

    @Test
    void commandSucceedsAgainAfterOneSlowRun(RaftCluster cluster) {
        List<Workshop> caller = List.of(cluster.leader().bean(Workshop.class));
        AtomicBoolean over = new AtomicBoolean();
        List<CompletableFuture<Void>> threads = Stream.generate(() -> CompletableFuture.runAsync(
                        () -> {
                            while (!over.get()) {
                                new Arrivals(caller, (shop, id) -> shop.work(id, 4))
                                        .atRate(20, 1)
                                        .ended();
                            }
                        },
                        task -> new Thread(task).start()))
                .limit(16)
                .toList();
        try {
            consume(caller, 2).atRate(5, 1).assertAllSucceed();
            Arrivals slow = consume(caller, 9_000).atOnce(1);
            long id = slow.ended().get(0).id();
            await().atMost(MINUTE)
                    .ignoreExceptions()
                    .until(() -> caller.get(0).done().contains(id));

            await().atMost(MINUTE)
                    .pollInterval(Duration.ofMillis(10))
                    .untilAsserted(() -> consume(caller, 2).atRate(5, 2).assertAllSucceed());
        } finally {
            over.set(true);
            threads.forEach(CompletableFuture::join);
        }
    }

    private static Arrivals consume(List<Workshop> caller, int millis) {
        return new Arrivals(caller, (shop, id) -> shop.workOnce("message-" + id, id, millis));
    }

    @Test
    void importWithOneSlowRowSucceedsBesideOrders(RaftCluster cluster) {
        List<Workshop> followers = Arrivals.onFollowers(cluster);
        CompletableFuture<Arrivals> orders =
                new Arrivals(followers.subList(1, 2), (shop, id) -> shop.work(id, 1)).inBackground(5, 20);
        List<Workshop> importer = followers.subList(0, 1);

        List<Arrivals> rows = List.of(
                rows(importer, 3).atOnce(2_000),
                rows(importer, 1_000).atOnce(1),
                rows(importer, 3).atOnce(4_999));

        rows.forEach(Arrivals::assertAllSucceed);
        List<Long> state = importer.get(0).done();
        rows.forEach(each -> each.assertAppliedInOrder(state));
        orders.join().assertOutcomesMatch(importer.get(0).done());
    }

    private static Arrivals rows(List<Workshop> importer, int millis) {
        return new Arrivals(importer, (shop, id) -> shop.workWithin90Seconds(id, millis));
    }

    @Test
    void largeOrdersDoNotGetSmallOnesRefused(RaftCluster cluster) {
        List<Workshop> caller = List.of(cluster.leader().bean(Workshop.class));
        Arrivals small = new Arrivals(caller, (shop, id) -> shop.work(id, 1)).atRate(150, 3);

        Arrivals large = new Arrivals(caller, (shop, id) -> shop.work(id, 100)).atOnce(25);
        small.atRate(150, 5);

        large.assertAllSucceed();
        small.assertAllSucceed();
        assertThat(caller.get(0).done()).hasSize(25 + 150 * 8);
    }
}
