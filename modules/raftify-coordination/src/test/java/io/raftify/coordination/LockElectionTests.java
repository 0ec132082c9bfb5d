package io.raftify.coordination;

import static io.raftify.coordination.TestApplication.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.RaftException;
import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterNode;
import io.raftify.test.RaftClusterTest;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An election takes longer here than any other limit of a short wait, and the proposal timeout ends no call. */
@Tag("slow")
@RaftClusterTest(
        classes = {TestApplication.class, SlowCommand.class},
        properties = {
            "raftify.determinism.check=off",
            "raftify.election.timeout=3s",
            "raftify.proposal.timeout=10m",
            "raftify.cluster.no-majority-timeout=10m"
        },
        timeout = "60s")
class LockElectionTests {

    private final RaftCluster cluster;
    private final String name = UUID.randomUUID().toString();

    LockElectionTests(RaftCluster cluster) {
        this.cluster = cluster;
    }

    @BeforeEach
    void awaitAdmission() {
        TestApplication.awaitAdmission(cluster);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 100})
    void tryingAFreeLockOutlastsAnElection(long waitMillis) throws InterruptedException {
        RaftClusterNode leader = cluster.leader();
        RaftLocks locks = cluster.follower().bean(RaftLocks.class);
        cluster.pause(leader);

        try (Lease lease =
                locks.acquire(name, MINUTE, Duration.ofMillis(waitMillis)).orElseThrow()) {
            assertThat(lease.valid()).isTrue();
        } finally {
            cluster.resume(leader);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 100})
    void tryingALockWaitsForNoElectionWithoutAQuorum(long waitMillis) {
        RaftClusterNode caller = cluster.follower();
        RaftLocks locks = caller.bean(RaftLocks.class);
        RaftClusterNode[] others = cluster.nodes().stream()
                .filter(node -> !node.id().equals(caller.id()))
                .toArray(RaftClusterNode[]::new);
        cluster.pause(others);
        long start = System.nanoTime();

        try {
            assertThatExceptionOfType(RaftException.class)
                    .isThrownBy(() -> locks.acquire(name, MINUTE, Duration.ofMillis(waitMillis)));
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(2));
        } finally {
            cluster.resume(others);
        }
    }

    @Test
    void shortWaitEndsBehindASlowCommand() throws InterruptedException {
        RaftClusterNode leader = cluster.leader();
        CompletableFuture<Long> slow = leader.bean(SlowCommand.class).run(Duration.ofSeconds(6));

        assertThatExceptionOfType(OutcomeUnknownException.class)
                .isThrownBy(() -> leader.bean(RaftLocks.class).acquire(name, MINUTE, Duration.ofMillis(100)));

        assertThat(slow).isNotDone().succeedsWithin(MINUTE);
    }
}
