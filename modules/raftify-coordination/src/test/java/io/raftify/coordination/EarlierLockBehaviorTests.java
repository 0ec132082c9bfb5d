package io.raftify.coordination;

import static io.raftify.coordination.TestApplication.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterTest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Locks with {@code raftify.compatibility=preview-3}. {@link LeaseLossTests} has the default. */
@Tag("extended")
@RaftClusterTest(
        nodes = 1,
        classes = {TestApplication.class, SlowCommand.class},
        properties = {
            "raftify.compatibility=preview-3",
            TestApplication.SERVE_CLIENTS,
            "raftify.node-id=of-the-application",
            "raftify.client.timeout=30s",
            "raftify.determinism.check=off",
            "raftify.coordination.lock-registry.enabled=true",
            "raftify.proposal.timeout=30s"
        },
        storage = "memory")
class EarlierLockBehaviorTests {

    @BeforeAll
    static void awaitAdmission(RaftCluster cluster) {
        TestApplication.awaitAdmission(cluster);
    }

    @Test
    void registryLockOutlivesItsThreadOnAMember(RaftCluster cluster) throws InterruptedException {
        assertOutlivesItsThread(
                "member",
                cluster.leader().bean(RaftLockRegistry.class),
                cluster.leader().bean(LockClient.class));
    }

    @Test
    void registryLockOutlivesItsThreadOnAClient(RaftCluster cluster) throws InterruptedException {
        Caller client = Caller.of(cluster.client());
        assertOutlivesItsThread("client", client.bean(RaftLockRegistry.class), client.bean(LockClient.class));
    }

    @Test
    @Tag("slow")
    void shortWaitOutlastsASlowCommand(RaftCluster cluster) throws InterruptedException {
        CompletableFuture<Long> slow = cluster.leader().bean(SlowCommand.class).run(Duration.ofSeconds(4));

        try (Lease lease = cluster.leader()
                .bean(RaftLocks.class)
                .acquire("late", MINUTE, Duration.ofMillis(100))
                .orElseThrow()) {
            assertThat(lease.valid()).isTrue();
        }
        assertThat(slow).succeedsWithin(MINUTE);
    }

    private static void assertOutlivesItsThread(String name, RaftLockRegistry registry, LockClient client)
            throws InterruptedException {
        Thread startup = new Thread(registry.obtain(name)::lock);
        startup.start();
        startup.join(MINUTE.toMillis());

        client.leases().check();
        client.releaseEnded();

        assertThat(client.leases().losses(LossCause.THREAD_ENDED)).isZero();
        assertThat(client.acquire(name, MINUTE, Duration.ZERO)).isEmpty();
    }
}
