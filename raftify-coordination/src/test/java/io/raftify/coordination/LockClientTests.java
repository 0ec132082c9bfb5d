package io.raftify.coordination;

import static io.raftify.coordination.TestApplication.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.CommandContext;
import io.raftify.node.RaftNode;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.mockito.Mockito;

@Tag("extended")
class LockClientTests {

    /** The leader's table as a follower sees it between heartbeats: commands return, but are not applied locally yet. */
    private static final class LeadersTable extends LockTable {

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

    @Test
    void releaseWakesALocalWaiterWithoutWaitingForAHeartbeat() throws Exception {
        LeadersTable table = new LeadersTable();
        LockClient client = new LockClient(table, new Claims(), Mockito.mock(RaftNode.class));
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
