package io.raftify.coordination;

import static io.raftify.coordination.TestApplication.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.ReadConsistency;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.coordination.LockTable.Change;
import io.raftify.coordination.LockTable.Reply;
import io.raftify.node.OverloadedException;
import io.raftify.node.ProposalOptions;
import io.raftify.node.RaftException;
import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterNode;
import io.raftify.test.RaftClusterTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Leases while application work keeps members from applying their renewals. */
@Tag("slow")
@RaftClusterTest(
        classes = {TestApplication.class, LeaseUnderLoadTests.Workload.class},
        properties = {TestApplication.SERVE_CLIENTS, "raftify.proposal.max-pending=200", "raftify.determinism.check=off"
        },
        timeout = "60s")
class LeaseUnderLoadTests {

    private static final Duration TTL = Duration.ofSeconds(5);
    private static final Duration STALL = Duration.ofSeconds(9);

    private static final Semaphore queryStarted = new Semaphore(0);

    static class Workload {

        @ReplicatedState
        private long commands;

        @ReplicatedCommand("work")
        public CompletableFuture<Long> work() {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(25));
            return CompletableFuture.completedFuture(++commands);
        }

        @ReplicatedQuery(ReadConsistency.LOCAL)
        public long runUntilInterrupted() {
            queryStarted.release();
            while (!Thread.currentThread().isInterrupted()) {
                LockSupport.park();
            }
            return commands;
        }
    }

    private final RaftCluster cluster;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final String name = UUID.randomUUID().toString();
    private final List<Lease> leases = new ArrayList<>();

    LeaseUnderLoadTests(RaftCluster cluster) {
        this.cluster = cluster;
    }

    @BeforeEach
    void awaitAdmission() {
        TestApplication.awaitAdmission(cluster);
    }

    @AfterEach
    void stopWork() {
        threads.shutdownNow();
        leases.forEach(Lease::close);
    }

    @ParameterizedTest
    @ValueSource(strings = {"leader", "follower", "all"})
    void longQueryCostsNoLease(String where) throws Exception {
        acquireEverywhere();
        switch (where) {
            case "leader" -> startQuery(cluster.leader());
            case "follower" -> startQuery(cluster.follower());
            default -> cluster.nodes().forEach(this::startQuery);
        }

        assertValidDuring(STALL);
        threads.shutdownNow();

        assertValidDuring(Duration.ofSeconds(1));
        assertThat(heldTokens()).containsAll(leases.stream().map(Lease::token).toList());
    }

    @Test
    void overloadCostsNoLeaseAndADeadHolderStillExpires() throws Exception {
        acquireEverywhere();
        LockTable table = cluster.leader().bean(LockTable.class);
        table.apply(Change.acquire("dead", name, TTL.toMillis(), false), null);
        Future<Lease> heir = threads.submit(() -> acquire(cluster.leader(), name));
        await().atMost(MINUTE).until(() -> table.holders().stream().anyMatch(holder -> holder.waiters() == 1));
        AtomicInteger rejections = new AtomicInteger();
        for (RaftClusterNode node : cluster.nodes()) {
            threads.execute(() -> flood(node.bean(Workload.class), rejections));
        }

        assertValidDuring(STALL);
        leases.add(heir.get(1, TimeUnit.MINUTES));

        assertThat(rejections).hasPositiveValue();
        assertThat(leases).allMatch(Lease::valid);
    }

    @Test
    void renewalThatIsNotCommittedExtendsNothing() throws Exception {
        RaftClusterNode isolated = cluster.leader();
        RaftClusterNode other = cluster.follower();
        Lease first = acquire(isolated, name);
        startQuery(isolated);
        leases.add(first);
        assertValidDuring(TTL);

        cluster.cut(isolated);
        leases.add(await().atMost(MINUTE)
                .ignoreExceptionsInstanceOf(RaftException.class)
                .until(() -> acquire(other, name), Lease::valid));

        assertThat(first.valid()).isFalse();
    }

    @Test
    void leaseSurvivesAFailoverDuringALongQuery() throws Exception {
        RaftClusterNode leader = cluster.leader();
        Duration ttl = Duration.ofSeconds(12);
        leases.add(cluster.follower()
                .bean(RaftLocks.class)
                .acquire(name, ttl, MINUTE)
                .orElseThrow());
        startQuery(leader);
        assertValidDuring(ttl.dividedBy(2));

        cluster.cut(leader);
        assertValidDuring(ttl);
        threads.shutdownNow();

        assertValidDuring(Duration.ofSeconds(1));
        assertThat(heldTokens()).contains(leases.get(0).token());
    }

    @Test
    void commandWithPriorityEndsEarlyOnlyIfItIsCommitted() {
        RaftClusterNode leader = cluster.leader();
        LockTable table = leader.bean(LockTable.class);
        Supplier<Reply> renewal = () -> table.apply(Change.renew(List.of("nobody"), 0), null);
        assertThat(ProposalOptions.withPriority(MINUTE, renewal)).isPresent();
        cluster.nodes().forEach(this::startQuery);
        assertThat(ProposalOptions.withPriority(Duration.ZERO, renewal)).isEmpty();

        cluster.cut(leader);

        assertThatThrownBy(() -> ProposalOptions.withPriority(Duration.ZERO, renewal))
                .isInstanceOf(RaftException.class);
    }

    @Test
    void shortWaitEndsDuringALongQueryAndLeavesNoTicket() throws Exception {
        RaftLocks locks = cluster.follower().bean(RaftLocks.class);
        startQuery(cluster.leader());

        assertThatThrownBy(() -> locks.acquire(name, Duration.ofDays(1), Duration.ofMillis(100)))
                .isInstanceOf(RaftException.class);
        threads.shutdownNow();

        leases.add(acquire(cluster.awaitLeader(), name));
    }

    @Test
    void callersThatWaitOnTheirMemberFailTogetherWithoutAQuorum() throws Exception {
        RaftClusterNode isolated = cluster.follower();
        cluster.cut(isolated);
        List<Future<Lease>> callers = new ArrayList<>();
        for (int i = 0; i < 10 * LocalQueues.MAX_ADMITTED; i++) {
            callers.add(threads.submit(() -> acquire(isolated, name)));
        }

        for (Future<Lease> caller : callers) {
            assertThatThrownBy(caller::get).hasCauseInstanceOf(RaftException.class);
        }
        assertThat(callers)
                .anySatisfy(
                        caller -> assertThatThrownBy(caller::get).hasMessageContaining("the cluster does not answer"));
    }

    private static void flood(Workload workload, AtomicInteger rejections) {
        while (!Thread.currentThread().isInterrupted()) {
            var unused = workload.work().whenComplete((result, failure) -> {
                if (failure instanceof OverloadedException) {
                    rejections.incrementAndGet();
                }
            });
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
        }
    }

    private void acquireEverywhere() throws InterruptedException {
        for (RaftClusterNode node : cluster.nodes()) {
            leases.add(acquire(node, name + node.id()));
        }
        leases.add(cluster.client()
                .bean(RaftLocks.class)
                .acquire(name + "client", TTL, MINUTE)
                .orElseThrow());
    }

    private static Lease acquire(RaftClusterNode node, String name) throws InterruptedException {
        return node.bean(RaftLocks.class).acquire(name, TTL, MINUTE).orElseThrow();
    }

    private void startQuery(RaftClusterNode node) {
        threads.execute(node.bean(Workload.class)::runUntilInterrupted);
        await().atMost(MINUTE).until(queryStarted::tryAcquire);
    }

    private void assertValidDuring(Duration time) {
        await().during(time)
                .atMost(MINUTE)
                .failFast("a lease was lost", () -> !leases.stream().allMatch(Lease::valid))
                .until(() -> leases.stream().allMatch(Lease::valid));
    }

    private List<Long> heldTokens() {
        return cluster.awaitLeader().bean(LockTable.class).holders().stream()
                .map(holder -> holder.ticket().token())
                .toList();
    }
}
