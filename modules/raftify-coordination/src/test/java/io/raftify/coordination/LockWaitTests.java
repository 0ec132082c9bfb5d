package io.raftify.coordination;

import static io.raftify.coordination.TestApplication.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftify.node.RaftException;
import io.raftify.replication.StateWatch;
import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterNode;
import io.raftify.test.RaftClusterTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The proposal timeout is far longer than any test waits, so a call that ends was ended by its own wait. */
@Tag("slow")
@RaftClusterTest(
        classes = TestApplication.class,
        properties = {
            "raftify.coordination.lock-registry.enabled=true",
            "raftify.coordination.lock-registry.ttl=1d",
            TestApplication.SERVE_CLIENTS,
            "raftify.proposal.timeout=10m",
            "raftify.cluster.no-majority-timeout=10m"
        },
        timeout = "60s")
class LockWaitTests {

    private final RaftCluster cluster;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final String name = UUID.randomUUID().toString();

    LockWaitTests(RaftCluster cluster) {
        this.cluster = cluster;
    }

    @BeforeEach
    void awaitAdmission() {
        TestApplication.awaitAdmission(cluster);
    }

    @AfterEach
    void stopThreads() {
        threads.shutdownNow();
    }

    @Test
    void shortWaitsEndWithoutAQuorumAndLeaveNoTicket() {
        List<Callable<Object>> calls = new ArrayList<>();
        for (Caller node : callers()) {
            RaftLocks locks = node.bean(RaftLocks.class);
            calls.add(() -> lock(node).tryLock());
            calls.add(() -> lock(node).tryLock(100, TimeUnit.MILLISECONDS));
            calls.add(() -> locks.acquire(name, Duration.ofDays(1), Duration.ofMillis(100)));
        }
        cluster.pause(cluster.nodes().toArray(RaftClusterNode[]::new));

        for (Future<Object> call : calls.stream().map(threads::submit).toList()) {
            assertThatThrownBy(() -> call.get(30, TimeUnit.SECONDS)).hasCauseInstanceOf(RaftException.class);
        }

        cluster.resume(cluster.nodes().toArray(RaftClusterNode[]::new));
        TestApplication.awaitAdmission(cluster);
        awaitTickets(0);
    }

    @Test
    void waiterThatLosesTheQuorumReturnsAndLeavesNoTicket() throws Exception {
        Caller node = onFollower();
        try (Lease lease = acquire(onLeader())) {
            Future<Boolean> waiter = threads.submit(() -> lock(node).tryLock(3, TimeUnit.SECONDS));
            awaitTickets(2);
            // The leader applies the request before its answer reaches the caller.
            await().pollInterval(Duration.ofMillis(10))
                    .atMost(MINUTE)
                    .until(() -> node.bean(Claims.class).stream().anyMatch(claim -> claim.isQueuedFor(name)));
            node.cut();

            assertThat(waiter.get(30, TimeUnit.SECONDS)).isFalse();

            cluster.heal();
            awaitTickets(1);
            assertThat(lease.valid()).isTrue();
        }
    }

    @Test
    void zeroAndTinyWaitsAcquireAFreeLock() throws Exception {
        for (Caller node : callers()) {
            for (long nanos : List.of(-1L, 0L, 1L, 1_000_000L)) {
                assertThat(lock(node).tryLock(nanos, TimeUnit.NANOSECONDS)).isTrue();
                lock(node).unlock();
            }
        }
    }

    @Test
    void manyThreadsQueueOnTheirMemberAndLetOthersIn() throws Exception {
        Caller busy = onLeader();
        Caller other = onFollower();
        Lease first = acquire(other);
        AtomicInteger turns = new AtomicInteger();
        List<Future<Integer>> callers = new ArrayList<>();
        for (int i = 0; i < 1_200; i++) {
            callers.add(threads.submit(() -> takeTurn(busy, turns)));
        }
        awaitTickets(1 + 32);
        assertThat(busy.bean(RaftLocks.class).acquire(name, MINUTE, Duration.ofMillis(50)))
                .isEmpty();
        if (!busy.bean(Origin.class).client()) {
            assertThatThrownBy(() -> busy.bean(StateWatch.class)
                            .until(() -> takeTurn(busy, turns), turn -> true, MINUTE)
                            .join())
                    .as("a caller that must not wait")
                    .hasCauseInstanceOf(IllegalStateException.class);
        }
        Future<Integer> latecomer = threads.submit(() -> takeTurn(other, turns));
        awaitTickets(2 + 32);

        first.close();

        assertThat(latecomer.get(1, TimeUnit.MINUTES)).isEqualTo(32 + 1);
        for (Future<Integer> caller : callers) {
            caller.get(1, TimeUnit.MINUTES);
        }
        assertThat(turns).hasValue(1_201);
        awaitTickets(0);
    }

    List<Caller> callers() {
        return cluster.nodes().stream().map(node -> Caller.of(cluster, node)).toList();
    }

    Caller onLeader() {
        return Caller.of(cluster, cluster.leader());
    }

    Caller onFollower() {
        return Caller.of(cluster, cluster.follower());
    }

    private int takeTurn(Caller node, AtomicInteger turns) {
        Lock lock = lock(node);
        lock.lock();
        try {
            return turns.incrementAndGet();
        } finally {
            lock.unlock();
        }
    }

    private Lock lock(Caller node) {
        return node.bean(RaftLockRegistry.class).obtain(name);
    }

    private Lease acquire(Caller node) throws InterruptedException {
        return node.bean(RaftLocks.class).acquire(name, MINUTE, MINUTE).orElseThrow();
    }

    private void awaitTickets(int count) {
        await().pollInterval(Duration.ofMillis(10))
                .atMost(MINUTE)
                .untilAsserted(() -> assertThat(cluster.awaitLeader().bean(LockTable.class).holders().stream()
                                .filter(holder -> holder.ticket().name().equals(name))
                                .mapToInt(holder -> holder.waiters() + 1)
                                .sum())
                        .isEqualTo(count));
    }
}
