package io.raftify.coordination;

import static io.raftify.coordination.TestApplication.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftify.coordination.LockTable.Change;
import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterNode;
import io.raftify.test.RaftClusterTest;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.task.VirtualThreadTaskExecutor;

@RaftClusterTest(
        nodes = 1,
        classes = {SimpleMeterRegistry.class, TestApplication.class},
        properties = {
            TestApplication.SERVE_CLIENTS,
            "raftify.client.timeout=30s",
            "raftify.coordination.lock-registry.enabled=true",
            "raftify.proposal.timeout=30s"
        },
        storage = "memory")
@ExtendWith(OutputCaptureExtension.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LeaseLossTests {

    private final RaftClusterNode node;
    private final Caller caller;
    private final RaftLocks locks;
    private final RaftLockRegistry registry;
    private final MeterRegistry meters;
    private final String name = UUID.randomUUID().toString();

    LeaseLossTests(RaftCluster cluster) {
        node = cluster.leader();
        caller = caller(cluster);
        locks = caller.bean(RaftLocks.class);
        registry = caller.bean(RaftLockRegistry.class);
        meters = caller.bean(MeterRegistry.class);
    }

    /** Called by the constructor. */
    Caller caller(RaftCluster cluster) {
        return Caller.of(cluster, cluster.leader());
    }

    @BeforeAll
    static void awaitAdmission(RaftCluster cluster) {
        TestApplication.awaitAdmission(cluster);
    }

    @Test
    void locksOfOneRegistryAndKeyAreEqual() {
        RaftLockRegistry other = new RaftLockRegistry(caller.bean(LockClient.class), MINUTE);

        assertThat(registry.obtain(name))
                .isEqualTo(registry.obtain(name))
                .hasSameHashCodeAs(registry.obtain(name))
                .isNotEqualTo(registry.obtain("other"))
                .isNotEqualTo(other.obtain(name));
    }

    @Test
    @Order(1) // An earlier loss would suppress the warning.
    void locksOfEndedThreadsAreReleasedWithFewWarnings(CapturedOutput output) throws Exception {
        double before = losses("thread_ended");
        FencedLock kept = registry.obtain(name);
        assertThat(kept.tryLock(1, TimeUnit.MINUTES)).isTrue();

        for (int i = 0; i < 30; i++) {
            lockAndEnd(task -> new Thread(task).start(), name + i);
        }

        await().atMost(MINUTE).until(() -> losses("thread_ended") == before + 30);
        for (int i = 0; i < 30; i++) {
            locks.acquire(name + i, MINUTE, MINUTE).orElseThrow().close();
        }
        assertThat(output.getAll().lines().filter(line -> line.contains("its thread ended without unlocking it")))
                .hasSizeBetween(1, 10);
        assertThat(kept.valid()).isTrue();
        kept.unlock();
    }

    @Test
    void lockOfAnEndedVirtualThreadIsReleased() throws Exception {
        lockAndEnd(new VirtualThreadTaskExecutor(), name);

        try (Lease next = locks.acquire(name, MINUTE, MINUTE).orElseThrow()) {
            assertThat(next.valid()).isTrue();
        }
    }

    @Test
    void lockLeftOnAPooledThreadEndsAtTheMaximumHoldTime() throws Exception {
        FencedLock lock =
                new RaftLockRegistry(caller.bean(LockClient.class), MINUTE, Duration.ofMillis(50)).obtain(name);
        ExecutorService pool = Executors.newSingleThreadExecutor();
        try {
            assertThat(pool.submit(() -> lock.tryLock(1, TimeUnit.MINUTES)).get())
                    .isTrue();

            locks.acquire(name, MINUTE, MINUTE).orElseThrow().close();

            assertThatThrownBy(pool.submit(() -> lock.tryLock())::get)
                    .hasCauseInstanceOf(ConcurrentModificationException.class)
                    .hasMessageContaining("maximum hold time");
            assertThat(pool.submit(() -> lock.tryLock(1, TimeUnit.MINUTES)).get())
                    .isTrue();
        } finally {
            pool.shutdown();
        }
        locks.acquire(name, MINUTE, MINUTE).orElseThrow().close();
    }

    @Test
    void leaseIsInvalidBeforeItsMaximumHoldTimePassesTheLockOn() throws Exception {
        double before = losses("max_hold_time");
        AtomicInteger calls = new AtomicInteger();
        Lease lease = locks.acquire(name, MINUTE, MINUTE).orElseThrow();
        lease.onLost(() -> {
            throw new IllegalStateException("injected");
        });
        lease.onLost(calls::incrementAndGet);
        assertThatIllegalArgumentException().isThrownBy(() -> lease.limitHoldTime(Duration.ZERO));
        lease.limitHoldTime(Duration.ofDays(1));
        assertThat(lease.valid()).isTrue();

        lease.limitHoldTime(Duration.ofMillis(50));
        lease.limitHoldTime(Duration.ofDays(1));

        try (Lease next = locks.acquire(name, MINUTE, MINUTE).orElseThrow()) {
            assertThat(lease.valid()).isFalse();
            next.onLost(() -> calls.addAndGet(100));
        }
        lease.close();
        lease.onLost(calls::incrementAndGet);
        await().atMost(MINUTE).until(() -> calls.get() == 2 && losses("max_hold_time") == before + 1);
    }

    @Test
    @Tag("slow")
    void blockedCallbackStallsNeitherRenewalsNorOtherCallbacks() throws Exception {
        CompletableFuture<Void> unblock = new CompletableFuture<>();
        CountDownLatch called = new CountDownLatch(2);
        Duration ttl = Duration.ofSeconds(3);
        try (Lease healthy = locks.acquire(name + "healthy", ttl, MINUTE).orElseThrow()) {
            FencedLock lock = registry.obtain(name);
            assertThat(lock.tryLock(1, TimeUnit.MINUTES)).isTrue();
            lock.onLost(() -> {
                called.countDown();
                unblock.join();
            });
            lock.onLost(called::countDown);

            node.bean(LockClient.class).releaseTicket(owner());

            assertThat(called.await(1, TimeUnit.MINUTES)).isTrue();
            await().during(ttl).atMost(MINUTE).until(healthy::valid);
            assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);
        } finally {
            unblock.complete(null);
        }
    }

    @Test
    @Tag("extended")
    void requestThatIsAppliedAfterItsReleaseIsReleasedAgain() throws Exception {
        String owner;
        try (Lease lease = locks.acquire(name, MINUTE, MINUTE).orElseThrow()) {
            assertThat(lease.valid()).isTrue();
            owner = owner();
        }
        node.bean(LockTable.class).apply(Change.acquire(owner, name, TimeUnit.DAYS.toMillis(1), true), null);

        locks.acquire(name, MINUTE, MINUTE).orElseThrow().close();
    }

    @Test
    void metersShowHoldersWaitersAndOutcomes() throws Exception {
        await().atMost(MINUTE).until(() -> gauge("held") == 0 && gauge("entries") == 0);
        double acquired = requests("acquired");
        double busy = requests("busy");
        Lease lease = locks.acquire(name, MINUTE, MINUTE).orElseThrow();
        assertThat(locks.acquire(name, MINUTE, Duration.ZERO)).isEmpty();
        new Thread(() -> {
                    FencedLock lock = registry.obtain(name);
                    lock.lock();
                    try {
                        assertThat(lock.valid()).isTrue();
                    } finally {
                        lock.unlock();
                    }
                })
                .start();

        await().atMost(MINUTE).until(() -> gauge("waiting") == 1 && gauge("entries") == 2);
        assertThat(gauge("held")).isEqualTo(1);
        assertThat(gauge("oldest.age")).isPositive();
        lease.close();

        await().atMost(MINUTE).until(() -> requests("acquired") == acquired + 2 && gauge("held") == 0);
        assertThat(requests("busy")).isEqualTo(busy + 1);
        assertThat(meters.getMeters())
                .noneMatch(meter -> meter.getId().toString().contains(name));
    }

    private void lockAndEnd(Executor newThread, String key) {
        CompletableFuture.runAsync(() -> registry.obtain(key).lock(), newThread).join();
    }

    private String owner() {
        return node.bean(LockTable.class).tickets().stream()
                .filter(ticket -> ticket.name().equals(name))
                .findFirst()
                .orElseThrow()
                .owner();
    }

    private double gauge(String meter) {
        MeterRegistry source = meter.equals("entries") ? node.bean(MeterRegistry.class) : meters;
        return source.get("raftify.locks." + meter).gauge().value();
    }

    private double requests(String outcome) {
        return meters.get("raftify.locks.requests")
                .tag("outcome", outcome)
                .functionCounter()
                .count();
    }

    private double losses(String cause) {
        return meters.get("raftify.locks.lost")
                .tag("cause", cause)
                .functionCounter()
                .count();
    }
}
