package io.raftify.coordination;

import static io.raftify.coordination.TestApplication.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.github.bucket4j.distributed.proxy.ClientSideConfig;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftify.coordination.LockTable.Change;
import io.raftify.coordination.LockTable.Holder;
import io.raftify.coordination.LockTable.Ticket;
import io.raftify.coordination.ValueTable.Operation;
import io.raftify.coordination.ValueTable.Space;
import io.raftify.coordination.ValueTable.Write;
import io.raftify.node.RaftException;
import io.raftify.node.RaftNode;
import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterClient;
import io.raftify.test.RaftClusterNode;
import io.raftify.test.RaftClusterTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Members that have no beans and no adapters of their own serve locks to clients. */
@Tag("extended")
@RaftClusterTest(
        classes = {SimpleMeterRegistry.class, TestApplication.class},
        properties = {TestApplication.SERVE_CLIENTS, "raftify.proposal.timeout=20s", "raftify.client.timeout=20s"},
        timeout = "60s")
class ClientLockTests {

    private static final Duration DAY = Duration.ofDays(1);

    private final RaftCluster cluster;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final String name = UUID.randomUUID().toString();

    ClientLockTests(RaftCluster cluster) {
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
    void grantsAndForcedReleasesArePushed() throws Exception {
        RaftClusterClient first = cluster.client();
        RaftClusterClient second = cluster.client();
        // Once a notice has arrived, the client is connected. Without renewals, only notices can inform it.
        second.context().getBean("raftifyLeaseRenewal", PeriodicTask.class).close();
        await().pollDelay(Duration.ZERO).atMost(MINUTE).until(() -> noticesArrive(second));
        Lease held = acquire(first, DAY);
        Future<Lease> waiter = threads.submit(() -> acquire(second, DAY));
        awaitTickets(2);
        assertThat(tickets()).extracting(Ticket::ttlMillis).containsExactlyInAnyOrder(DAY.toMillis(), 30_000L);
        List<String> owners = tickets().stream().map(Ticket::owner).toList();

        held.close();

        Lease next = waiter.get(1, TimeUnit.MINUTES);
        assertThat(next.token()).isGreaterThan(held.token());
        Ticket granted = holder().orElseThrow().ticket();
        assertThat(granted.owner()).as("the waiter did not have to ask again").isIn(owners);
        assertThat(granted.ttlMillis()).isEqualTo(DAY.toMillis());
        assertThat(second.context().getBeanNamesForType(RaftNode.class)).isEmpty();
        assertThat(second.bean(MeterRegistry.class)
                        .get("raftify.locks.held")
                        .gauge()
                        .value())
                .isPositive();
    }

    private boolean noticesArrive(RaftClusterClient client) throws InterruptedException {
        String probe = UUID.randomUUID().toString();
        try (Lease lease =
                client.bean(RaftLocks.class).acquire(probe, DAY, Duration.ZERO).orElseThrow()) {
            CountDownLatch lost = new CountDownLatch(1);
            lease.onLost(lost::countDown);
            RaftClusterNode member = cluster.awaitLeader();
            member.bean(LockTable.class).holders().stream()
                    .filter(holder -> holder.ticket().name().equals(probe))
                    .forEach(holder -> member.bean(LockClient.class)
                            .releaseTicket(holder.ticket().owner()));
            return lost.await(1, TimeUnit.SECONDS);
        }
    }

    @Test
    void partitionedHolderLosesItsLeaseBeforeTheNextGetsAHigherToken() throws Exception {
        RaftClusterClient first = cluster.client();
        RaftClusterClient second = cluster.client();
        Lease lost = acquire(first, Duration.ofSeconds(4));
        CountDownLatch reported = new CountDownLatch(1);
        lost.onLost(reported::countDown);

        first.cut();

        try (Lease next = acquire(second, MINUTE)) {
            assertThat(lost.valid()).isFalse();
            assertThat(next.token()).isGreaterThan(lost.token());
            assertThat(reported.await(1, TimeUnit.MINUTES)).isTrue();
            cluster.heal();
            lost.close();
            await().atMost(MINUTE).until(() -> first.bean(Claims.class).size() == 0);
            assertThat(holder().orElseThrow().ticket().token()).isEqualTo(next.token());
        }
    }

    @Test
    void membersRejectWhatNoAdapterSends() {
        RaftClusterClient client = cluster.client();
        LockTable locks = client.bean(LockTable.class);
        ValueTable values = client.bean(ValueTable.class);
        List<String> one = List.of("1@a");
        String tooLong = "x".repeat(16_385);

        assertRejected("only members", () -> locks.apply(Change.expire(one, Long.MAX_VALUE), null));
        assertRejected("only members", locks::holders);
        assertRejected("only members", locks::tickets);
        assertRejected("only members", () -> values.rows(Space.SHEDLOCK));
        assertRejected("only members", () -> values.get(Space.SHEDLOCK, name));
        assertRejected("only members", () -> values.apply(ValueTable.SWEEP, null));
        for (Operation forced : List.of(Operation.SET, Operation.SWAP)) {
            assertRejected(
                    "only members", () -> values.apply(new Write(Space.SHEDLOCK, forced, name, "t", null, 0), null));
        }
        assertRejected("limit is 512", () -> locks.apply(Change.acquire("1@a", tooLong, 1_000, true), null));
        assertRejected("one second to one day", () -> locks.apply(Change.acquire("1@a", name, 0, true), null));
        assertRejected("one second to one day", () -> locks.apply(Change.renew(one, Long.MAX_VALUE), null));
        assertRejected("malformed", () -> locks.apply(Change.release(List.of(tooLong)), null));
        assertRejected("500 owners", () -> locks.apply(Change.release(Collections.nCopies(501, "1@a")), null));
        assertRejected(
                "one owner",
                () -> locks.apply(
                        new Change(LockTable.Operation.ENQUEUE, List.of("1@a", "1@a"), name, 1_000, 0), null));
        assertRejected("limit is 512", () -> values.get(Space.METADATA, tooLong));
        assertRejected("limit is 512", () -> values.apply(metadata(tooLong, "value", 1_000), null));
        assertRejected("limit is 16384", () -> values.apply(metadata(name, tooLong, 1_000), null));
        assertRejected("time to live", () -> values.apply(metadata(name, "value", -1), null));

        assertThat(tickets()).isEmpty();
        assertThat(values.get(Space.METADATA, name)).isNull();
        assertThat(values.apply(metadata(name, "value", 60_000), null).written())
                .isTrue();
    }

    private static Write metadata(String key, String value, long ttlMillis) {
        return new Write(Space.METADATA, Operation.SET, key, null, value, ttlMillis);
    }

    private static void assertRejected(String cause, ThrowingCallable call) {
        assertThatThrownBy(call).hasMessageContaining(cause);
    }

    @Test
    void firstBucketRequestOfAClientUsesClusterTime() {
        String buckets = "raftify.coordination.bucket4j.enabled=true";
        // The clients' system clock is now ten days behind.
        cluster.advance(DAY.multipliedBy(10));
        RaftProxyManager early = cluster.client(buckets).bean(RaftProxyManager.class);
        assertThat(Examples.allow(early, name)).isTrue();

        RaftProxyManager onMember =
                RaftProxyManager.create(cluster.awaitLeader().context(), ClientSideConfig.getDefault());
        assertThat(onMember.getProxy(
                                name, () -> onMember.getProxyConfiguration(name).orElseThrow())
                        .getAvailableTokens())
                .isEqualTo(99);
    }

    @Test
    @Tag("slow")
    void killedClientBlocksNeitherAsHolderNorAsWaiter() throws Exception {
        RaftClusterClient killed = cluster.client();
        Lease held = acquire(killed, Duration.ofSeconds(5));
        var unused = threads.submit(() -> acquire(killed, DAY));
        awaitTickets(2);

        killed.kill();

        try (Lease next = acquire(cluster.client(), MINUTE)) {
            assertThat(next.token()).isGreaterThan(held.token());
        }
    }

    @Test
    @Tag("slow")
    void requestThatArrivesAfterItsReleaseLeavesNoTicket() throws Exception {
        RaftClusterClient client = cluster.client("raftify.client.timeout=3s");
        RaftLocks locks = client.bean(RaftLocks.class);
        acquire(client, MINUTE).close();
        client.cut();
        assertThatThrownBy(() -> locks.acquire(name, DAY, Duration.ZERO)).isInstanceOf(RaftException.class);

        cluster.heal();

        await().atMost(MINUTE).until(() -> client.bean(Claims.class).size() == 0);
        acquire(client, MINUTE).close();
    }

    @Test
    @Tag("slow")
    void leaseSurvivesEachFrozenMember() throws Exception {
        Duration ttl = Duration.ofSeconds(12);
        try (Lease lease = acquire(cluster.client("raftify.client.timeout=1m"), ttl)) {
            for (RaftClusterNode node : cluster.nodes()) {
                cluster.pause(node);
                await().during(ttl)
                        .atMost(MINUTE)
                        .failFast(() -> !lease.valid())
                        .until(lease::valid);
                cluster.resume(node);
                TestApplication.awaitAdmission(cluster);
            }
            assertThat(holder().orElseThrow().ticket().token()).isEqualTo(lease.token());
        }
    }

    @Test
    @Tag("slow")
    void lockIsExclusiveThroughLostResponses() throws Exception {
        long seed = Long.getLong("raftify.test.seed", 42);
        System.out.println("Seed: " + seed);
        List<Long> tokens = Collections.synchronizedList(new ArrayList<>());
        List<Callable<Void>> callers = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            RaftClusterClient client = cluster.client();
            client.loseResponses(0.1, seed + i);
            callers.add(() -> {
                for (int turn = 0; turn < 40; turn++) {
                    try (Lease lease = acquire(client, MINUTE)) {
                        tokens.add(lease.token());
                        assertThat(client.bean(ValueTable.class).get(Space.METADATA, name))
                                .isNull();
                        tokens.add(lease.token());
                    }
                }
                return null;
            });
        }

        for (Future<Void> caller : threads.invokeAll(callers)) {
            caller.get();
        }

        assertThat(tokens).hasSize(240).isSorted();
        assertThat(tokens.stream().distinct()).hasSize(120);
        awaitTickets(0);
    }

    private Lease acquire(RaftClusterClient client, Duration ttl) throws InterruptedException {
        return client.bean(RaftLocks.class).acquire(name, ttl, MINUTE).orElseThrow();
    }

    private Optional<Holder> holder() {
        return cluster.awaitLeader().bean(LockTable.class).holders().stream()
                .filter(holder -> holder.ticket().name().equals(name))
                .findFirst();
    }

    private List<Ticket> tickets() {
        return cluster.awaitLeader().bean(LockTable.class).tickets().stream()
                .filter(ticket -> ticket.name().equals(name))
                .toList();
    }

    private void awaitTickets(int count) {
        await().pollInterval(Duration.ofMillis(10))
                .atMost(MINUTE)
                .until(() -> tickets().size() == count);
    }
}
