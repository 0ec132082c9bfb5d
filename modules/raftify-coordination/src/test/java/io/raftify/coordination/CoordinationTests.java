package io.raftify.coordination;

import static io.raftify.coordination.TestApplication.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.TokensInheritanceStrategy;
import io.raftify.coordination.LockTable.Change;
import io.raftify.node.ClusterClock;
import io.raftify.node.NodeStoppedException;
import io.raftify.node.OverloadedException;
import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterTest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.metadata.ConcurrentMetadataStore;
import org.springframework.integration.metadata.MetadataStore;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

@RaftClusterTest(
        classes = {TestApplication.class, Examples.class},
        properties = {
            TestApplication.ALL_ADAPTERS,
            TestApplication.SERVE_CLIENTS,
            "raftify.client.timeout=20s",
            "raftify.proposal.timeout=20s",
            "raftify.coordination.metadata-store.retention=7d"
        },
        timeout = "60s")
class CoordinationTests {

    private final RaftCluster cluster;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final String name = UUID.randomUUID() + " <ü>/\uD800";

    CoordinationTests(RaftCluster cluster) {
        this.cluster = cluster;
    }

    @BeforeAll
    static void awaitAdmission(RaftCluster cluster) {
        TestApplication.awaitAdmission(cluster);
    }

    @AfterEach
    void stopThreads() {
        threads.shutdownNow();
    }

    @Test
    void waitersOnAllMembersGetTheLockInOrder() throws Exception {
        Lease first = tryAcquire(0).orElseThrow();
        List<Future<Long>> waiters = new ArrayList<>();
        for (int i = 1; i <= 6; i++) {
            waiters.add(waitOn(i));
            awaitWaiters(i);
        }
        assertThat(tryAcquire(1)).isEmpty();
        first.close();
        first.close();
        assertThat(first.valid()).isFalse();

        List<Long> tokens = new ArrayList<>(List.of(first.token()));
        for (Future<Long> waiter : waiters) {
            tokens.add(waiter.get());
        }
        Examples.export(on(1, RaftLocks.class), tokens::add);
        assertThat(tokens).hasSize(8).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void waitersThatTimeOutOrAreInterruptedLeaveTheQueue() throws Exception {
        try (Lease lease = tryAcquire(0).orElseThrow()) {
            assertThat(on(1, RaftLocks.class).acquire(name, Duration.ofDays(1), Duration.ofMillis(20)))
                    .isEmpty();
            awaitWaiters(0);
            Future<Long> waiter = waitOn(2);
            awaitWaiters(1);
            threads.shutdownNow();
            assertThatThrownBy(waiter::get).hasCauseInstanceOf(InterruptedException.class);
            awaitWaiters(0);
            assertThat(lease.valid()).isTrue();
            Thread.currentThread().interrupt();
        }
        assertThat(Thread.interrupted()).isTrue();
        tryAcquire(1).orElseThrow().close();
    }

    @Test
    void fullQueueAndBadArgumentsAreRejected() {
        RaftLocks locks = on(0, RaftLocks.class);
        List<String> owners = IntStream.rangeClosed(0, LockTable.MAX_WAITERS)
                .mapToObj(Integer::toString)
                .toList();
        onMember(LockTable.class).apply(new Change(LockTable.Operation.ENQUEUE, owners, name, 600_000, 0), null);
        assertThatThrownBy(() -> locks.acquire(name, MINUTE, MINUTE))
                .isInstanceOf(OverloadedException.class)
                .hasMessageContaining("1000 waiters");
        onMember(LockTable.class).apply(Change.release(owners), null);

        assertThatThrownBy(() -> locks.acquire("x".repeat(513), MINUTE, MINUTE)).hasMessageContaining("limit is 512");
        assertThatThrownBy(() -> locks.acquire(name, Duration.ZERO, MINUTE))
                .hasMessageContaining("one second to one day");
        assertThatThrownBy(() -> on(0, RaftLockRegistry.class).obtain(new Object()))
                .hasMessageContaining("not a String");
        assertThatThrownBy(() -> on(0, MetadataStore.class).put(name, null)).hasMessageContaining("must not be null");
        assertThatThrownBy(() -> on(0, MetadataStore.class).put(name, "x".repeat(16_385)))
                .hasMessageContaining("limit is 16384");
        assertThatThrownBy(() -> Examples.allow(on(0, RaftProxyManager.class), "x".repeat(513)))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void registryLockIsReentrantAndBelongsToItsThread() throws Exception {
        RaftLockRegistry registry = on(0, RaftLockRegistry.class);
        FencedLock lock = registry.obtain(name);
        Thread.currentThread().interrupt();
        lock.lock();
        try {
            assertThat(Thread.interrupted()).isTrue();
            long token = lock.token();
            assertThat(registry.obtain(name).tryLock()).isTrue();
            lock.unlock();
            registry.renewLock(name, Duration.ofHours(1));

            assertThat(holder().ticket().ttlMillis()).isEqualTo(3_600_000);
            assertThat(lock.token()).isEqualTo(token);
            assertThat(threads.submit(() -> lock.tryLock()).get()).isFalse();
            assertThatThrownBy(threads.submit(lock::unlock)::get)
                    .hasCauseInstanceOf(IllegalMonitorStateException.class);
            assertThat(tryAcquire(1)).isEmpty();
        } finally {
            lock.unlock();
        }
        assertThat(lock.valid()).isFalse();
        tryAcquire(1).orElseThrow().close();
    }

    @Test
    void lostRegistryLockCannotBeReenteredOrUnlocked() {
        RaftLockRegistry registry = on(0, RaftLockRegistry.class);
        FencedLock lock = registry.obtain(name);
        assertThat(lock.tryLock()).isTrue();
        onMember(LockClient.class).releaseTicket(holder().ticket().owner());

        assertThatThrownBy(() -> registry.renewLock(name)).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(lock::tryLock).isInstanceOf(ConcurrentModificationException.class);
        assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);
        assertThat(lock.tryLock()).isTrue();
        lock.unlock();
    }

    @Test
    void metadataIsSharedAndExpiresAfterItsRetention() {
        ConcurrentMetadataStore one = on(0, ConcurrentMetadataStore.class);
        ConcurrentMetadataStore other = on(1, ConcurrentMetadataStore.class);
        assertThat(one.replace(name, "", "a")).isFalse();
        assertThat(one.putIfAbsent(name, "")).isNull();
        assertThat(other.putIfAbsent(name, "b")).isEmpty();
        assertThat(other.replace(name, "b", "c")).isFalse();
        assertThat(other.replace(name, "", "c")).isTrue();
        assertThat(one.remove(name)).isEqualTo("c");
        assertThat(other.remove(name)).isNull();

        one.put(name, "d");
        cluster.advance(Duration.ofDays(6));
        assertThat(other.get(name)).isEqualTo("d");
        cluster.advance(Duration.ofDays(2));
        assertThat(other.get(name)).isNull();
        assertThat(other.putIfAbsent(name, "e")).isNull();
    }

    @Test
    void schedulerLockRunsATaskOnceDespiteAWrongClock() {
        cluster.skew(cluster.leader(), Duration.ofHours(1));
        List<Examples.Reports> reports = callers().stream()
                .map(caller -> caller.bean(Examples.Reports.class))
                .toList();
        for (int run = 1; run <= 2; run++) {
            reports.forEach(Examples.Reports::sendReport);
            assertThat(reports.stream().mapToInt(Examples.Reports::sent).sum()).isEqualTo(run);
            cluster.advance(Duration.ofMinutes(6));
        }
    }

    @Test
    void lateShedLockUnlockDoesNotReleaseTheNextHolder() {
        LockConfiguration task = new LockConfiguration(Instant.EPOCH, name, MINUTE, Duration.ZERO);
        SimpleLock overrun = on(0, LockProvider.class).lock(task).orElseThrow();
        cluster.advance(Duration.ofMinutes(2));
        assertThat(on(0, LockProvider.class).lock(task)).isPresent();
        overrun.unlock();
        assertThat(on(1, LockProvider.class).lock(task)).isEmpty();
    }

    @Test
    void quotaIsExactAcrossMembersAndRefillsInClusterTime() throws Exception {
        List<Callable<Long>> callers = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            RaftProxyManager buckets = on(i, RaftProxyManager.class);
            callers.add(() -> IntStream.range(0, 5)
                    .filter(call -> Examples.allow(buckets, name))
                    .count());
        }
        long allowed = 0;
        for (Future<Long> caller : threads.invokeAll(callers)) {
            allowed += caller.get();
        }
        assertThat(allowed).isEqualTo(100);
        advance(Duration.ofHours(23));
        assertThat(Examples.allow(on(0, RaftProxyManager.class), name)).isFalse();
        advance(Duration.ofMinutes(62));
        assertThat(Examples.allow(on(0, RaftProxyManager.class), name)).isTrue();
    }

    @Test
    @Tag("slow")
    void leaseIsRenewedAcrossAFailover() throws Exception {
        RaftLocks locks = victim().bean(RaftLocks.class);
        try (Lease lease = locks.acquire(name, Duration.ofSeconds(10), MINUTE).orElseThrow()) {
            cluster.kill(cluster.leader());
            assertThat(cluster.awaitLeader().bean(RaftLocks.class).acquire(name, MINUTE, Duration.ofSeconds(9)))
                    .isEmpty();
            assertThat(lease.valid()).isTrue();
        }
    }

    @Test
    @Tag("slow")
    void stoppingCallerWithdrawsItsWaitersButNotItsHolders() throws Exception {
        Caller leaving = victim();
        RaftLocks staying = cluster.leader().bean(RaftLocks.class);
        Lease first = staying.acquire(name, MINUTE, Duration.ZERO).orElseThrow();
        Lease working = leaving.bean(RaftLocks.class)
                .acquire("working", MINUTE, Duration.ZERO)
                .orElseThrow();
        Future<Long> waiter = waitOn(leaving);
        awaitWaiters(1);

        leaving.stop();
        first.close();

        assertThatThrownBy(waiter::get).hasCauseInstanceOf(NodeStoppedException.class);
        staying.acquire(name, MINUTE, Duration.ZERO).orElseThrow().close();
        assertThat(working.valid()).isFalse();
        assertThat(staying.acquire("working", MINUTE, Duration.ZERO)).isEmpty();
    }

    @Test
    @Tag("slow")
    void partitionedLeaderInitiatorResignsFirstAndCanLeadAgain() {
        Caller victim = victim();
        LockRegistryLeaderInitiator first = initiator(victim);
        LockRegistryLeaderInitiator second = initiator(Caller.of(cluster, cluster.leader()));
        try {
            first.start();
            await().atMost(MINUTE).until(() -> first.getContext().isLeader());
            second.start();
            victim.cut();
            await().pollInterval(Duration.ofMillis(5))
                    .atMost(MINUTE)
                    .until(() -> second.getContext().isLeader());
            assertThat(first.getContext().isLeader()).isFalse();

            cluster.heal();
            second.stop();
            await().atMost(MINUTE).until(() -> first.getContext().isLeader());
        } finally {
            first.destroy();
            second.destroy();
        }
    }

    @Test
    void interruptedLockKeepsItsPlaceInTheClusterAndInItsProcess() throws Exception {
        Lease first = tryAcquire(0).orElseThrow();
        FencedLock lock = on(1, RaftLockRegistry.class).obtain(name);
        List<Thread> waiters = new ArrayList<>();
        List<Thread> interruptedHolders = new CopyOnWriteArrayList<>();
        for (int i = 1; i <= LocalQueues.MAX_ADMITTED + 2; i++) {
            Thread waiter = new Thread(() -> {
                lock.lock();
                try {
                    if (Thread.interrupted()) {
                        interruptedHolders.add(Thread.currentThread());
                    }
                    // Lets the waiter that was admitted last reach the cluster before the next one is admitted.
                    if (interruptedHolders.size() == 2) {
                        awaitWaiters(LocalQueues.MAX_ADMITTED - 1);
                    }
                } finally {
                    lock.unlock();
                }
            });
            waiters.add(waiter);
            waiter.start();
            awaitWaiters(Math.min(i, LocalQueues.MAX_ADMITTED));
            awaitBlocked(waiter);
        }
        for (int i = waiters.size() - 1; i >= 0; i--) {
            waiters.get(i).interrupt();
            awaitBlocked(waiters.get(i));
        }

        first.close();

        await().atMost(MINUTE).until(() -> waiters.stream().noneMatch(Thread::isAlive));
        assertThat(interruptedHolders).isEqualTo(waiters);
    }

    private static void awaitBlocked(Thread thread) {
        await().pollInterval(Duration.ofMillis(1))
                .atMost(MINUTE)
                .until(() -> !thread.isInterrupted() && thread.getState() == Thread.State.TIMED_WAITING);
    }

    @Test
    void onlyBucketsWithAReplacedLimitOrExtraTokensOutlastTheirRefill() {
        bucket(0, "new").replaceConfiguration(limit(10), TokensInheritanceStrategy.AS_IS);
        List.of("used", "versioned", "ordinary").forEach(key -> bucket(0, key).tryConsume(1));
        bucket(0, "used").replaceConfiguration(limit(10), TokensInheritanceStrategy.RESET);
        bucket(0, "same").replaceConfiguration(limit(5), TokensInheritanceStrategy.AS_IS);
        for (String key : List.of("versioned", "first version")) {
            on(0, RaftProxyManager.class)
                    .builder()
                    .withImplicitConfigurationReplacement(2, TokensInheritanceStrategy.AS_IS)
                    .build(name + key, () -> limit(10))
                    .tryConsume(1);
        }
        bucket(0, "extra").forceAddTokens(6);
        bucket(0, "spent").forceAddTokens(1);
        List<String> kept = List.of("new", "used", "versioned", "extra");
        kept.forEach(key -> bucket(1, key).tryConsume(1));
        bucket(1, "spent").tryConsume(1);

        advance(Duration.ofDays(1));

        assertThat(kept).map(key -> bucket(0, key).getAvailableTokens()).containsOnly(10L);
        RaftProxyManager buckets = on(0, RaftProxyManager.class);
        buckets.removeProxy(name + "used");
        assertThat(List.of("ordinary", "same", "first version", "spent", "used"))
                .allMatch(key -> buckets.getProxyConfiguration(name + key).isEmpty());
    }

    private Bucket bucket(int caller, String key) {
        return on(caller, RaftProxyManager.class).getProxy(name + key, () -> limit(5));
    }

    private static BucketConfiguration limit(int perHour) {
        return BucketConfiguration.builder()
                .addLimit(limit -> limit.capacity(perHour).refillGreedy(perHour, Duration.ofHours(1)))
                .build();
    }

    private LockRegistryLeaderInitiator initiator(Caller node) {
        RaftLockRegistry registry = new RaftLockRegistry(node.bean(LockClient.class), Duration.ofSeconds(5));
        LockRegistryLeaderInitiator initiator =
                new LockRegistryLeaderInitiator(registry, new DefaultCandidate(node.id(), name));
        initiator.setHeartBeatMillis(100);
        return initiator;
    }

    /** The three applications that call the locks. */
    List<Caller> callers() {
        return cluster.nodes().stream().map(node -> Caller.of(cluster, node)).toList();
    }

    /** A caller that can fail without affecting the leader. */
    Caller victim() {
        return Caller.of(cluster, cluster.follower());
    }

    private <T> T on(int caller, Class<T> type) {
        return callers().get(caller % 3).bean(type);
    }

    private <T> T onMember(Class<T> type) {
        return cluster.nodes().get(0).bean(type);
    }

    /** A client learns of a jump in cluster time a little later. */
    private void advance(Duration time) {
        cluster.advance(time);
        Instant now = onMember(ClusterClock.class).instant();
        await().pollDelay(Duration.ZERO)
                .atMost(MINUTE)
                .until(() -> on(0, ClusterClock.class).instant().isAfter(now));
    }

    private Optional<Lease> tryAcquire(int member) throws InterruptedException {
        return on(member, RaftLocks.class).acquire(name, MINUTE, Duration.ZERO);
    }

    private Future<Long> waitOn(int caller) {
        return waitOn(callers().get(caller % 3));
    }

    private Future<Long> waitOn(Caller caller) {
        return threads.submit(() -> {
            try (Lease lease = caller.bean(RaftLocks.class)
                    .acquire(name, Duration.ofDays(1), MINUTE)
                    .orElseThrow()) {
                return lease.token();
            }
        });
    }

    private LockTable.Holder holder() {
        return onMember(LockTable.class).holders().stream()
                .filter(holder -> holder.ticket().name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private void awaitWaiters(int count) {
        await().pollInterval(Duration.ofMillis(5)).atMost(MINUTE).until(() -> holder().waiters() == count);
    }
}
