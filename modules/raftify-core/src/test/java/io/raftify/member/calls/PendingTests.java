package io.raftify.member.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.member.common.MemberThreads;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@NullMarked
@Timeout(60)
class PendingTests {

    private static final int ROUNDS = 2 * Pending.ROUNDS_PER_PATIENT_LOOK;

    private final ScheduledThreadPoolExecutor clock = MemberThreads.clock("test");
    private final Pending pending = new Pending(clock);

    /** Leaves after its last look. */
    private final class Counter implements Pending.Waiter {

        final CompletableFuture<Void> ended = new CompletableFuture<>();
        private final boolean patient;
        private final int lastLook;
        volatile int looks;

        Counter(boolean patient, int lastLook) {
            this.patient = patient;
            this.lastLook = lastLook;
        }

        @Override
        public boolean isPatient() {
            return patient;
        }

        @Override
        public void look(long nowNanos) {
            int seen = looks + 1;
            looks = seen;
            if (seen == lastLook) {
                pending.remove(this);
                ended.complete(null);
            }
        }

        @Override
        public void stopped(String why) {
            ended.complete(null);
        }
    }

    @AfterEach
    void stopTheClock() {
        clock.shutdownNow();
    }

    @Test
    void fewPatientWaitersGetALookInEachRound() throws Exception {
        assertThat(looksBesideAnUrgentWaiter(Pending.MANY_PATIENT_WAITERS - 1)).containsOnly(ROUNDS);
    }

    @Test
    void manyPatientWaitersGetFewerLooksThanAnUrgentOne() throws Exception {
        assertThat(looksBesideAnUrgentWaiter(Pending.MANY_PATIENT_WAITERS)).containsOnly(2);
    }

    @Test
    void manyPatientWaitersKeepTheRoundsGoing() throws Exception {
        List<Counter> waiters = patientWaiters(Pending.MANY_PATIENT_WAITERS, 3);
        addBetweenTwoRounds(waiters);

        for (Counter waiter : waiters) {
            waiter.ended.get();
            assertThat(waiter.looks).isEqualTo(3);
        }
    }

    @Test
    void aStopReachesBothKindsOfWaiter() throws Exception {
        List<Counter> waiters = List.of(new Counter(true, Integer.MAX_VALUE), new Counter(false, Integer.MAX_VALUE));
        addBetweenTwoRounds(waiters);

        pending.stop("it is closing");

        assertThat(waiters).allMatch(waiter -> waiter.ended.isDone());
    }

    /** Returns the looks of each patient waiter, at the end of the round in which the urgent one has had {@link #ROUNDS}. */
    private List<Integer> looksBesideAnUrgentWaiter(int count) throws Exception {
        List<Counter> waiters = patientWaiters(count, Integer.MAX_VALUE);
        Counter urgent = new Counter(false, ROUNDS);
        CompletableFuture<List<Integer>> looks = urgent.ended.thenApplyAsync(
                ended -> waiters.stream().map(waiter -> waiter.looks).toList(), clock);
        addBetweenTwoRounds(Stream.concat(waiters.stream(), Stream.of(urgent)).toList());
        return looks.get();
    }

    private List<Counter> patientWaiters(int count, int lastLook) {
        return Stream.generate(() -> new Counter(true, lastLook)).limit(count).toList();
    }

    private void addBetweenTwoRounds(List<Counter> waiters) throws Exception {
        clock.submit(() -> waiters.forEach(pending::add)).get();
    }
}
