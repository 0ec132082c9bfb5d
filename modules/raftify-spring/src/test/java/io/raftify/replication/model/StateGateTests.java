package io.raftify.replication.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.ReadConsistency;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The turn of delayed commands, on a clock that only the test advances. */
class StateGateTests {

    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Freshness LOCAL = new Freshness(ReadConsistency.LOCAL, null, null);

    private final AtomicLong nanos = new AtomicLong(-5);
    private final StateGate gate = new StateGate(nanos::get);
    private final AtomicInteger commands = new AtomicInteger();

    @AfterEach
    void endTurn() {
        advance(60_000);
    }

    @Test
    void delayedCommandsRunBeforeTheNextQueryUntilNoneArrives() {
        delayCommand(10);
        FutureTask<@Nullable Object> query = waitingQuery();
        for (int i = 0; i < 5; i++) {
            command(1);
        }
        advance(2);
        assertThat(query).succeedsWithin(PATIENCE).isEqualTo(6);
    }

    @Test
    void continuousCommandsDelayAQueryNoLongerThanTheyWereDelayed() {
        delayCommand(10);
        FutureTask<@Nullable Object> query = waitingQuery();
        command(10);
        assertThat(query).succeedsWithin(PATIENCE).isEqualTo(2);
    }

    @Test
    void theTurnAfterAVeryLongQueryIsBounded() {
        delayCommand(20_000);
        FutureTask<@Nullable Object> query = waitingQuery();
        command(50);
        assertThat(query).succeedsWithin(PATIENCE).isEqualTo(2);
    }

    @Test
    void commandsThatWereNotDelayedGetNoTurn() {
        command(1);
        FutureTask<@Nullable Object> query = new FutureTask<>(this::query);
        start(query);
        assertThat(query).succeedsWithin(PATIENCE).isEqualTo(1);
    }

    @Test
    void aQueryWhoseThreadHoldsTheLockDoesNotWait() {
        delayCommand(10);
        FutureTask<Object> query = new FutureTask<>(() -> gate.shared(() -> "saw " + query()));
        start(query);
        assertThat(query).succeedsWithin(PATIENCE).isEqualTo("saw 1");
    }

    private void delayCommand(long millis) {
        CompletableFuture<Integer> applied = new CompletableFuture<>();
        gate.query(LOCAL, PATIENCE, () -> {
            awaitParked(start(() -> applied.complete(gate.alone(commands::incrementAndGet))));
            advance(millis);
            return null;
        });
        assertThat(applied).succeedsWithin(PATIENCE);
    }

    private void command(long millis) {
        gate.alone(() -> {
            advance(millis);
            return commands.incrementAndGet();
        });
    }

    private @Nullable Object query() {
        return gate.query(LOCAL, PATIENCE, commands::get);
    }

    private FutureTask<@Nullable Object> waitingQuery() {
        FutureTask<@Nullable Object> query = new FutureTask<>(this::query);
        awaitParked(start(query));
        return query;
    }

    private static void awaitParked(Thread thread) {
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(5)).until(() -> LockSupport.getBlocker(thread) != null);
    }

    private static Thread start(Runnable task) {
        Thread thread = new Thread(task);
        thread.start();
        return thread;
    }

    private void advance(long millis) {
        nanos.addAndGet(Duration.ofMillis(millis).toNanos());
    }
}
