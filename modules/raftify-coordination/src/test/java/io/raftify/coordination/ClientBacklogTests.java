package io.raftify.coordination;

import static io.raftify.coordination.TestApplication.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.InsecureChannelCredentials;
import io.raftify.client.RaftClient;
import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterClient;
import io.raftify.test.RaftClusterTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Slow work is waited for, and is not repeated on other members. */
@NullMarked
@Tag("slow")
@RaftClusterTest(
        classes = {Tally.class, TestApplication.class},
        timeout = "120s",
        properties = {
            TestApplication.SERVE_CLIENTS,
            "raftify.determinism.check=off",
            "raftify.election.timeout=3s",
            "raftify.client.timeout=45s"
        })
class ClientBacklogTests {

    /** Longer than a third of the client's timeout, and than the members' own timeouts. */
    private static final Duration HOLD = Duration.ofSeconds(17);

    @BeforeEach
    void reset(RaftCluster cluster) {
        TestApplication.awaitAdmission(cluster);
        Tally.slowQueries.set(0);
        Tally.released = new CompletableFuture<>();
    }

    @AfterEach
    void release() {
        Tally.released.complete(true);
    }

    private static List<CompletableFuture<Long>> add(Tally tally, int times) {
        return Stream.generate(() -> tally.add(null)).limit(times).toList();
    }

    @Test
    void slowQueryRunsOnceOnAFollowerWhileCommandsContinue(RaftCluster cluster) {
        RaftClusterClient client = cluster.client("raftify.client.queries-on-followers=true");
        Tally tally = client.bean(Tally.class);
        List<String> members = List.of(
                client.context().getEnvironment().getRequiredProperty("raftify.client.members", String[].class));
        String follower = members.get(cluster.nodes().indexOf(cluster.follower()));
        tally.add(null).join();
        tally.count();

        try (RaftClient unary = new RaftClient(
                List.of(follower, follower, follower),
                InsecureChannelCredentials.create(),
                Duration.ofSeconds(45),
                channel -> {})) {
            String query = client.context().getBeanNamesForType(Tally.class)[0];
            unary.query(query + ".count", "");
            List<CompletableFuture<?>> slow = List.of(tally.slow(), unary.queryAsync(query + ".slow", ""));
            await().atMost(MINUTE).until(() -> Tally.slowQueries.get() == 2);

            await().during(HOLD).atMost(MINUTE).until(() -> tally.add(null).join() == tally.count());
            release();
            slow.forEach(CompletableFuture::join);
        }
        assertThat(Tally.slowQueries).hasValue(2);
    }

    @Test
    void backlogIsLoggedOnceAndDoesNotEndALease(RaftCluster cluster) throws InterruptedException {
        RaftClusterClient client = cluster.client();
        Tally tally = client.bean(Tally.class);
        try (Lease lease = client.bean(RaftLocks.class)
                .acquire("backlog", Duration.ofSeconds(10), MINUTE)
                .orElseThrow()) {
            long before = cluster.leader().status().lastIndex();
            CompletableFuture<Boolean> held = tally.hold();
            List<CompletableFuture<Long>> calls = add(tally, 8_000);

            await().during(HOLD).atMost(MINUTE).until(lease::valid);
            release();
            held.join();

            assertThat(calls).map(CompletableFuture::join).doesNotHaveDuplicates();
            assertThat(lease.valid()).isTrue();
            assertThat(cluster.leader().status().lastIndex() - before)
                    .as("entries, including renewals")
                    .isBetween(8_000L, 8_300L);
        }
    }

    @Test
    void gracefulShutdownWaitsForFutures(RaftCluster cluster) {
        RaftClusterClient client = cluster.client();
        List<CompletableFuture<Long>> calls = add(client.bean(Tally.class), 200);

        client.stop();

        assertThat(calls).map(CompletableFuture::join).doesNotHaveDuplicates();
    }
}
