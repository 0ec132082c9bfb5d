package io.raftify.coordination;

import static io.raftify.coordination.TestApplication.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.CommandContext;
import io.raftify.coordination.LockTable.Change;
import io.raftify.coordination.LockTable.Reply;
import io.raftify.node.NoLeaderException;
import io.raftify.node.NodeStoppedException;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.replication.events.Notices;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("extended")
class LockClientTests {

    /** The leader's table as a follower sees it between heartbeats: commands return, but are not applied locally yet. */
    private static class LeadersTable extends LockTable {

        private long index;

        LeadersTable() {
            super((owner, status) -> {});
        }

        @Override
        public synchronized Reply apply(Change change, @Nullable CommandContext context) {
            return super.apply(change, new FixedContext(++index, 1, Instant.EPOCH, "n2"));
        }

        synchronized int size() {
            return tickets().size();
        }
    }

    private FutureTask<Reply> delayed = new FutureTask<>(() -> null);

    @Test
    void releaseWakesALocalWaiterWithoutWaitingForAHeartbeat() throws Exception {
        LeadersTable table = new LeadersTable();
        LockClient client = new LockClient(table, new Claims(), new Origin(false, () -> true, table::read));
        Duration day = Duration.ofDays(1);
        Lease first = client.acquire("lock", day, Duration.ZERO).orElseThrow();
        FutureTask<Lease> waiter =
                new FutureTask<>(() -> client.acquire("lock", day, MINUTE).orElseThrow());
        new Thread(waiter).start();
        await().pollInterval(Duration.ofMillis(5)).atMost(MINUTE).until(() -> table.size() == 2);

        first.close();

        assertThat(waiter.get(30, TimeUnit.SECONDS).token()).isGreaterThan(first.token());
    }

    @Test
    void clientThatMissedNoticesLearnsOfItsGrantByRenewingAtOnce() throws Exception {
        LeadersTable table = new LeadersTable();
        Claims claims = new Claims();
        Notices notices = new Notices();
        LockNotices.subscribe(notices, claims);
        LockClient client = new LockClient(table, claims, new Origin(true, () -> true, table::read));
        table.apply(Change.acquire("1@other", "lock", 1_000, false), null);
        FutureTask<Lease> waiter =
                new FutureTask<>(() -> client.acquire("lock", MINUTE, MINUTE).orElseThrow());
        new Thread(waiter).start();
        await().atMost(MINUTE).until(() -> claims.stream().anyMatch(claim -> claim.isQueuedFor("lock")));
        table.apply(Change.release(List.of("1@other")), null);

        notices.listeners().values().forEach(Notices.Listener::missed);
        client.renewDue();

        assertThat(waiter.get(30, TimeUnit.SECONDS).valid()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void closeResolvesALostRequestSoThatItCannotFollowItsRelease(boolean onClient) {
        LeadersTable table = new LeadersTable() {
            @Override
            public synchronized Reply apply(Change change, @Nullable CommandContext context) {
                if (change.operation() == LockTable.Operation.TRY) {
                    delayed = new FutureTask<>(() -> super.apply(change, null));
                    throw new OutcomeUnknownException("Injected.", "id", () -> {
                        delayed.run();
                        return delayed.get();
                    });
                }
                return super.apply(change, null);
            }
        };
        LockClient client = new LockClient(table, new Claims(), new Origin(onClient, () -> true, table::read));
        if (!onClient) {
            client.stopWaiting();
        }

        assertThatThrownBy(() -> client.acquire("lock", MINUTE, Duration.ZERO))
                .isInstanceOf(OutcomeUnknownException.class);

        client.close();
        delayed.run();

        assertThat(table.size()).isZero();
    }

    @Test
    void closeWithdrawsATicketWhoseAnswerIsStillOnItsWay() throws Exception {
        CountDownLatch answered = new CountDownLatch(1);
        AtomicBoolean disconnected = new AtomicBoolean();
        LeadersTable table = new LeadersTable() {
            @Override
            @SuppressWarnings("UnsynchronizedOverridesSynchronized") // Other calls continue while the answer waits.
            public Reply apply(Change change, @Nullable CommandContext context) {
                if (disconnected.get()) {
                    throw new NoLeaderException("Injected.");
                }
                Reply reply = super.apply(change, null);
                if (change.operation() == LockTable.Operation.ENQUEUE) {
                    await().pollInSameThread().atMost(MINUTE).until(() -> answered.await(1, TimeUnit.SECONDS));
                }
                return reply;
            }
        };
        LockClient client = new LockClient(table, new Claims(), new Origin(true, () -> true, table::read));
        table.apply(Change.acquire("1@other", "lock", 1_000, false), null);
        FutureTask<?> waiter = new FutureTask<>(() -> client.acquire("lock", MINUTE, MINUTE));
        new Thread(waiter).start();
        await().atMost(MINUTE).until(() -> table.size() == 2);

        Thread shutdown = new Thread(() -> {
            client.close();
            disconnected.set(true);
        });
        shutdown.start();
        await().pollInterval(Duration.ofMillis(1))
                .atMost(MINUTE)
                .until(() -> disconnected.get() || shutdown.getState() == Thread.State.TIMED_WAITING);
        answered.countDown();

        assertThatThrownBy(() -> waiter.get(30, TimeUnit.SECONDS)).hasCauseInstanceOf(NodeStoppedException.class);
        await().atMost(MINUTE).untilTrue(disconnected);
        assertThat(table.tickets()).extracting(LockTable.Ticket::owner).containsExactly("1@other");
    }

    /** Holds back the first command of one kind, and rejects commands once the client is closed. */
    private static class SlowTable extends LeadersTable {
        final CompletableFuture<Boolean> reached = new CompletableFuture<>();
        final CompletableFuture<Boolean> proceed = new CompletableFuture<>();
        final LockClient client = new LockClient(this, new Claims(), new Origin(false, () -> true, this::read));
        private final LockTable.Operation slow;
        private volatile boolean disconnected;

        SlowTable(LockTable.Operation slow) {
            this.slow = slow;
        }

        /** A request is held back after it is applied, and a release before. */
        @Override
        @SuppressWarnings("UnsynchronizedOverridesSynchronized") // Other calls continue while one waits.
        public Reply apply(Change change, @Nullable CommandContext context) {
            if (slow == LockTable.Operation.RELEASE) {
                holdBack(change);
            }
            if (disconnected || Thread.currentThread().isInterrupted()) {
                throw new NodeStoppedException("Injected.");
            }
            Reply reply = super.apply(change, null);
            holdBack(change);
            return reply;
        }

        private void holdBack(Change change) {
            if (change.operation() == slow && reached.complete(true)) {
                proceed.orTimeout(1, TimeUnit.MINUTES).join();
            }
        }

        /** Closes the client on an interrupted thread. The slow command continues during the close, or only after it. */
        void shutDown(boolean continuesInTime) {
            await().atMost(MINUTE).until(reached::isDone);
            Thread shutdown = new Thread(() -> {
                Thread.currentThread().interrupt();
                client.close();
                disconnected = true;
            });
            shutdown.start();
            await().pollInterval(Duration.ofMillis(1))
                    .atMost(MINUTE)
                    .until(() ->
                            disconnected || (continuesInTime && shutdown.getState() == Thread.State.TIMED_WAITING));
            proceed.complete(true);
            await().atMost(MINUTE).until(() -> disconnected);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void closeReleasesAGrantThatHasNotReachedItsCaller(boolean arrivesInTime) {
        SlowTable table = new SlowTable(LockTable.Operation.TRY);
        FutureTask<?> caller = new FutureTask<>(() -> table.client.acquire("lock", MINUTE, Duration.ZERO));
        new Thread(caller).start();

        table.shutDown(arrivesInTime);

        assertThat(table.size()).isZero();
        assertThatThrownBy(() -> caller.get(30, TimeUnit.SECONDS)).hasCauseInstanceOf(NodeStoppedException.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void closeCompletesAReleaseAndKeepsAnOpenLease(boolean arrivesInTime) throws Exception {
        SlowTable table = new SlowTable(LockTable.Operation.RELEASE);
        Lease open = table.client.acquire("open", MINUTE, Duration.ZERO).orElseThrow();
        Lease closed = table.client.acquire("closed", MINUTE, Duration.ZERO).orElseThrow();
        new Thread(closed::close).start();

        table.shutDown(arrivesInTime);

        assertThat(table.tickets()).extracting(LockTable.Ticket::name).containsExactly("open");
        assertThat(open.valid()).isFalse();
    }

    @Test
    void leaseThatIsClosedBeforeTheMemberStopsIsReleased() throws Exception {
        LeadersTable table = new LeadersTable();
        LockClient client = new LockClient(table, new Claims(), new Origin(false, () -> true, table::read));
        Lease lease = client.acquire("lock", MINUTE, Duration.ZERO).orElseThrow();
        client.close();
        client.releaseEnded();
        assertThat(table.size()).isOne();

        lease.close();

        assertThat(table.size()).isZero();
    }

    @Test
    void lockKeepsTheTicketWhoseAnswerWasInterrupted() {
        LeadersTable table = new LeadersTable() {
            @Override
            public synchronized Reply apply(Change change, @Nullable CommandContext context) {
                assertThat(size()).as("tickets before the request").isZero();
                Reply reply = super.apply(change, null);
                Thread.currentThread().interrupt();
                throw new OutcomeUnknownException("Injected.", "id", () -> reply);
            }
        };
        LockClient client = new LockClient(table, new Claims(), new Origin(false, () -> true, table::read));
        FencedLock lock = new RaftLockRegistry(client, MINUTE).obtain("lock");

        lock.lock();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(lock.token()).isEqualTo(table.tickets().get(0).token());
    }

    @Test
    void renewalAndExpiryContinueAfterAnError() throws Exception {
        CountDownLatch runs = new CountDownLatch(2);
        try (PeriodicTask task = new PeriodicTask("test", () -> {
            runs.countDown();
            throw new OutOfMemoryError("injected");
        })) {
            task.start();
            assertThat(runs.await(30, TimeUnit.SECONDS)).isTrue();
        }
    }
}
