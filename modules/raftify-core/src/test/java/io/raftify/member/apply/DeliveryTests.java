package io.raftify.member.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.member.consensus.Outcome;
import io.raftify.member.wire.Entry;
import io.raftify.seam.OutcomeReferee;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The test's thread plays that of the engine. */
@NullMarked
@Timeout(60)
class DeliveryTests {

    private record Delivered(long index, Outcome.Kind kind, Thread thread) {}

    private final List<Delivered> delivered = new CopyOnWriteArrayList<>();
    private final ApplyWork work = new ApplyWork();
    private volatile Runnable write = () -> {};
    private volatile long lastCommand;
    private volatile long recordedThrough = Long.MAX_VALUE;

    private final PendingOutcomes outcomes = new PendingOutcomes(new OutcomeReferee() {
        @Override
        public long lastCommand() {
            return lastCommand;
        }

        @Override
        public boolean mayExpose(long command) {
            write.run();
            return command <= recordedThrough;
        }
    });

    private final Delivery delivery = new Delivery("n1", outcomes, work);

    @AfterEach
    void close() {
        delivery.close();
    }

    @Test
    void singleOutcomeLeavesAtOnceWithoutAChangeOfThreads() {
        apply(1, 1);

        assertThat(delivered).containsExactly(new Delivered(1, Outcome.Kind.RESULT, Thread.currentThread()));
    }

    @Test
    void outcomeDoesNotWaitForASlowCommandOfItsBatch() {
        apply(1, 2);

        awaitDelivered(1);
    }

    @Test
    void outcomeOfASlowCommandLeavesAtOnce() {
        work.applied(Entry.getDefaultInstance(), true, Duration.ofMillis(10).toNanos(), 0);
        apply(1, 100);

        assertThat(delivered).containsExactly(new Delivered(1, Outcome.Kind.RESULT, Thread.currentThread()));
    }

    @Test
    void outcomeStaysUntilTheRefereeHasRecordedIt() {
        recordedThrough = 6;
        LongStream.rangeClosed(1, 10).forEach(index -> apply(index, 10));
        awaitDelivered(6);
        delivery.close();
        assertThat(delivered).hasSize(6);

        recordedThrough = 10;
        outcomes.deliver();
        awaitDelivered(10);
    }

    @Test
    void outcomesKeepTheirOrderWhileTheThreadIsBusy() {
        CompletableFuture<Void> entered = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        apply(1, 2, outcome -> {
            entered.complete(null);
            released.join();
            record(1, outcome);
        });
        entered.join();
        apply(2, 2);
        apply(3, 3);
        released.complete(null);

        awaitDelivered(3);
    }

    @Test
    void stopMakesNoKnownOutcomeUnknown() {
        for (long index = 1; index <= 3; index++) {
            // The timer has not begun, as in the moment after an entry.
            expect(index, outcome -> record(delivered.size() + 1L, outcome));
        }
        delivery.close();
        assertThat(delivered).extracting(Delivered::kind).hasSize(3).containsOnly(Outcome.Kind.RESULT);

        apply(4, 100);
        assertThat(delivered).hasSize(4);
    }

    @Test
    void stopDoesNotWaitForAWriteThatHangs() {
        CompletableFuture<Void> hanging = new CompletableFuture<>();
        write = hanging::join;
        expect(1, outcome -> record(1, outcome));
        try {
            delivery.close();
            assertThat(delivered).isEmpty();
        } finally {
            hanging.complete(null);
        }
    }

    @Test
    void proposerThatThrowsDoesNotHoldUpLaterOutcomes() {
        CompletableFuture<Void> thrown = new CompletableFuture<>();
        apply(1, 2, outcome -> {
            record(1, outcome);
            thrown.complete(null);
            throw new IllegalStateException("on request");
        });
        thrown.join();
        apply(2, 2);

        awaitDelivered(2);
    }

    private void apply(long index, long commitIndex) {
        apply(index, commitIndex, outcome -> record(index, outcome));
    }

    private void apply(long index, long commitIndex, Consumer<Outcome> ended) {
        expect(index, ended);
        delivery.applied(index, () -> commitIndex);
    }

    private void expect(long index, Consumer<Outcome> ended) {
        outcomes.expect(index, ended);
        lastCommand = index;
        outcomes.applied(index, Outcome.result(new byte[0]));
    }

    private void record(long index, Outcome outcome) {
        delivered.add(new Delivered(index, outcome.kind(), Thread.currentThread()));
    }

    private void awaitDelivered(int count) {
        await().pollInterval(Duration.ofMillis(1)).until(() -> delivered.size() >= count);
        assertThat(delivered)
                .extracting(Delivered::index)
                .isEqualTo(LongStream.rangeClosed(1, count).boxed().toList());
    }
}
