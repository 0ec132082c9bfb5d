package io.raftify.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.Attempt;
import io.raftify.annotation.LeaderEffect;
import io.raftify.replication.PendingTimers;
import io.raftify.replication.Resync;
import io.raftify.replication.StateWatch;
import io.raftify.test.Seats.SeatReleased;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.event.EventListener;

@NullMarked
@ReplicatedBeanTest({Seats.class, TimerSliceTests.Receipts.class, TimerSliceTests.SeatCache.class})
class TimerSliceTests {

    @Autowired
    Seats seats;

    @Autowired
    TestTime time;

    @Test
    void holdExpiresAfterTenMinutes() {
        seats.hold("A1", null);

        time.advance(Duration.ofMinutes(10));
        time.awaitTimers();

        assertThat(seats.isHeld("A1")).isFalse();
    }

    @Test
    void expiryReachesWaitersAndListeners(@Autowired StateWatch watch, @Autowired SeatCache listener) {
        seats.hold("A2", null);
        listener.cache.put("A2", true);
        CompletableFuture<Boolean> released =
                watch.until(() -> seats.isHeld("A2"), held -> !held, Duration.ofMinutes(1));
        time.advance(Duration.ofMinutes(5));
        time.awaitTimers();
        assertThat(released).isNotDone();

        time.advance(Duration.ofMinutes(5));
        assertThat(released.join()).isFalse();
        await().until(listener.cache::isEmpty);
    }

    @Test
    void failedEffectIsRetriedWithTheSameId(@Autowired Receipts receipts, @Autowired PendingTimers timers) {
        seats.hold("A3", null);
        seats.buy("A3", null);
        time.awaitTimers();
        assertThat(timers.task("mail.receipt").pending()).isOne();

        receipts.mail.down = false;
        time.advance(Duration.ofMinutes(5));
        time.awaitTimers();

        assertThat(timers.size()).isZero();
        assertThat(receipts.mail.calls).hasSizeGreaterThan(1).containsOnly(receipts.mail.calls.get(0));
    }

    static class Mail {
        final List<String> calls = new CopyOnWriteArrayList<>();
        volatile boolean down = true;

        void send(String text, String idempotencyKey) {
            calls.add(text + idempotencyKey);
            if (down) {
                throw new IllegalStateException("The mail server is down.");
            }
        }
    }

    static class Receipts {
        final Mail mail = new Mail();

        @LeaderEffect("mail.receipt")
        void send(String seat, Attempt attempt) {
            mail.send("Your seat: " + seat, attempt.id());
        }
    }

    static class SeatCache {
        final Map<String, Boolean> cache = new ConcurrentHashMap<>();

        @EventListener
        void evict(SeatReleased event) {
            cache.remove(event.seat());
        }

        @EventListener(Resync.class)
        void evictAll() {
            cache.clear();
        }
    }
}
