package io.raftify.coordination;

import static io.raftify.coordination.Arrivals.onAllMembers;
import static io.raftify.coordination.TestApplication.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterNode;
import io.raftify.test.RaftClusterTest;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Thousands of open commands do not stop renewals, queries or a job's token. */
@NullMarked
@Tag("slow")
@RaftClusterTest(
        classes = Workshop.Application.class,
        storage = "memory",
        freshFor = RaftClusterTest.FreshFor.EACH_METHOD,
        timeout = "120s",
        // The kit hashes the state after each command, so 10,000 cheap commands can take more than 5 s.
        properties = {Workshop.NO_CHECKS, "raftify.read.timeout=15s"})
class BusyWithLocksTests {

    @BeforeEach
    void prepare(RaftCluster cluster) {
        Workshop.queryEnds = new CompletableFuture<>();
        Workshop.appointLeader(cluster);
    }

    @AfterEach
    void endQuery() {
        Workshop.queryEnds.complete(true);
    }

    @Test
    void importsOnTwoFollowersSucceedAndKeepTheirLocks(RaftCluster cluster) throws InterruptedException {
        List<RaftClusterNode> followers = followers(cluster);
        try (Lease first = lock(followers.get(0));
                Lease second = lock(followers.get(1))) {
            List<Arrivals> imports = followers.stream()
                    .map(node -> List.of(node.bean(Workshop.class)))
                    .map(caller -> new Arrivals(caller, (shop, id) -> shop.workWithin90Seconds(id, 3)).atOnce(9_000))
                    .toList();

            imports.forEach(Arrivals::assertAllSucceed);

            assertThat(List.of(first, second)).allMatch(Lease::valid);
            List<Long> state = cluster.leader().bean(Workshop.class).done();
            imports.forEach(each -> each.assertAppliedInOrder(state));
        }
    }

    @ParameterizedTest
    @CsvSource({"false, 300, 35", "true, 600, 75"})
    void jobGetsItsTokenAfterALongQueryWhileLocksHold(boolean onLeader, int perSecond, int seconds, RaftCluster cluster)
            throws InterruptedException {
        RaftClusterNode leader = cluster.leader();
        RaftClusterNode follower = cluster.follower();
        long term = leader.status().term();
        List<Workshop> caller = List.of((onLeader ? leader : follower).bean(Workshop.class));
        List<Workshop> readers = followers(cluster).stream()
                .map(node -> node.bean(Workshop.class))
                .toList();
        CompletableFuture<OptionalLong> token = new CompletableFuture<>();
        try (Lease ofLeader = lock(leader);
                Lease ofFollower = lock(follower)) {
            new Thread(() -> leader.bean(Workshop.Auditor.class).audit(token)).start();
            await().atMost(MINUTE).until(() -> Workshop.queryEnds.getNumberOfDependents() > 0);
            CompletableFuture<Arrivals> queries =
                    new Arrivals(readers, (shop, id) -> shop.count()).inBackground(4, seconds);

            Arrivals calls =
                    new Arrivals(caller, (shop, id) -> shop.workWithin30Seconds(id, 0)).atRate(perSecond, seconds);
            endQuery();

            assertThat(token).succeedsWithin(MINUTE).isEqualTo(OptionalLong.of(term));
            queries.join().assertAllSucceed();
            assertThat(List.of(ofLeader, ofFollower)).allMatch(Lease::valid);
            System.out.println(calls.outcomes());
            calls.assertOutcomesMatch(caller.get(0).done());
        }
    }

    @Test
    void tokenWaitsForThreeSecondsOfCommittedWork(RaftCluster cluster) {
        RaftClusterNode leader = cluster.leader();
        CompletableFuture<OptionalLong> token = new CompletableFuture<>();
        new Thread(() -> leader.bean(Workshop.Auditor.class).audit(token)).start();
        await().atMost(MINUTE).until(() -> Workshop.queryEnds.getNumberOfDependents() > 0);
        Arrivals calls =
                new Arrivals(onAllMembers(cluster), (shop, id) -> shop.workWithin30Seconds(id, 100)).atRate(10, 3);

        endQuery();

        assertThat(token).succeedsWithin(MINUTE).matches(OptionalLong::isPresent);
        calls.assertAllSucceed();
    }

    private static List<RaftClusterNode> followers(RaftCluster cluster) {
        RaftClusterNode leader = cluster.leader();
        return cluster.nodes().stream().filter(node -> !node.equals(leader)).toList();
    }

    private static Lease lock(RaftClusterNode holder) throws InterruptedException {
        return holder.bean(RaftLocks.class)
                .acquire(holder.id(), Duration.ofSeconds(10), MINUTE)
                .orElseThrow();
    }
}
