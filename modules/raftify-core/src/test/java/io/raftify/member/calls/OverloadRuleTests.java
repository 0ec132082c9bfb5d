package io.raftify.member.calls;

import static io.raftify.member.calls.SimulatedLeader.MILLI;
import static io.raftify.member.calls.SimulatedLeader.SECOND;
import static io.raftify.member.calls.SimulatedLeader.TIMER;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.member.calls.SimulatedLeader.Call;
import io.raftify.member.consensus.Outcome;
import io.raftify.member.overload.OverloadRule;
import java.util.List;
import java.util.Random;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs in simulated time, so its rates do not depend on the machine. */
@NullMarked
class OverloadRuleTests {

    private static final long TIMEOUT = 5 * SECOND;
    private static final long WORK = 10 * MILLI;

    private final SimulatedLeader leader = new SimulatedLeader();

    @AfterEach
    void noRefusedCommandHasRun() {
        assertThat(count(leader.calls, call -> call.applied && call.outcome != Outcome.Kind.RESULT))
                .isZero();
    }

    @ParameterizedTest
    @CsvSource({
        // work, timeout and sync in ms; load as a multiple of the capacity
        "10, 5000, 1, 3",
        "2, 5000, 1, 3",
        "10, 5000, 1, 10",
        "10, 5000, 1, 1.5",
        "200, 5000, 1, 3",
        "10, 30000, 1, 3",
        "10, 5000, 140, 3",
        "10, 5000, 300, 3",
        "10, 10000, 1200, 3"
    })
    void burstKeepsTheRateAndFewOutcomesAreUnknown(long work, long timeout, long sync, double load) {
        leader.syncTime = sync * MILLI;
        arrive(0.5, 10, work * MILLI, timeout * MILLI);
        long start = leader.now;

        List<Call> burst = arrive(load, 20, work * MILLI, timeout * MILLI);
        arrive(0.5, 10, work * MILLI, timeout * MILLI);
        List<Call> later = arrive(0.5, 5, work * MILLI, timeout * MILLI);
        leader.runUntilIdle();

        assertThat(lowestShareOfUsefulWork(start + 2 * leader.syncTime, 20)).isGreaterThan(0.9);
        assertThat(count(burst, Call::refused)).isPositive();
        assertThat(count(burst, Call::unknown)).isLessThanOrEqualTo(burst.size() / 100);
        assertAllSucceed(later);
    }

    @ParameterizedTest
    @ValueSource(longs = {200, 500, 1_000})
    void shortTimeoutIsProtectedOnceTheBacklogIsMeasured(long timeout) {
        arrive(3, 4, WORK, timeout * MILLI);
        long start = leader.now;

        List<Call> calls = arrive(3, 20, WORK, timeout * MILLI);
        leader.runUntilIdle();

        assertThat(lowestShareOfUsefulWork(start, 20)).isGreaterThan(0.9);
        assertThat(count(calls, Call::unknown)).isZero();
    }

    @Test
    void commandsOfVaryingWorkKeepTheRate() {
        long seed = Long.getLong("raftify.test.seed", 1);
        System.out.println("Seed: " + seed);
        Random random = new Random(seed);
        LongSupplier work = () -> random.nextInt(5) == 0 ? 46 * MILLI : MILLI;
        arriveEvery(2 * WORK, 5, work, TIMEOUT);
        long start = leader.now;

        List<Call> burst = arriveEvery(WORK / 3, 30, work, TIMEOUT);
        leader.runUntilIdle();

        assertThat(lowestShareOfUsefulWork(start, 30)).isGreaterThan(0.6);
        assertThat(count(burst, Call::unknown)).isLessThan(burst.size() / 50);
    }

    @Test
    void commandThatBecomesSlowIsMeasuredAgain() {
        arrive(0.5, 2, MILLI / 10, TIMEOUT);
        long start = leader.now;

        arrive(3, 20, WORK, TIMEOUT);
        leader.runUntilIdle();

        assertThat(lowestShareOfUsefulWork(start, 20)).isGreaterThan(0.8);
    }

    @Test
    void commandsKeepTheTimeThatQueriesLeaveThem() {
        leader.queryWait = () -> 2 * WORK;
        arrive(1, 10, WORK, TIMEOUT);
        long start = leader.now;

        List<Call> calls = arrive(1, 20, WORK, TIMEOUT);
        leader.runUntilIdle();

        assertThat(lowestShareOfUsefulWork(start, 20)).isGreaterThan(0.8 / 3);
        assertThat(count(calls, Call::unknown)).isZero();
    }

    @Test
    void commandsBehindLongOnesAreRefusedBeforeTheirDeadline() {
        arrive(0.5, 30, 1_500 * MILLI, TIMEOUT);

        List<Call> burst = atOnce(100, 1_500 * MILLI, TIMEOUT);
        leader.runUntilIdle();

        assertThat(count(burst, Call::succeeded)).isEqualTo(3);
        assertThat(count(burst, Call::refused)).isEqualTo(97);
    }

    @ParameterizedTest
    @CsvSource({"450, 10, 5", "4500, 1, 5", "3, 1500, 5", "8000, 10, 90"})
    void burstThatFitsItsTimeoutSucceedsAlsoAfterAnOverload(int count, long work, long timeout) {
        assertAllSucceed(atOnce(count, work * MILLI, timeout * SECOND));
        arrive(3, 10, WORK, TIMEOUT);
        arrive(0.5, 10, WORK, TIMEOUT);

        assertAllSucceed(atOnce(count, work * MILLI, timeout * SECOND));
    }

    @ParameterizedTest
    @CsvSource({"1, 3000, 1", "3, 1000, 1", "6, 500, 1", "1, 2000, 140"})
    void slowRunsDoNotGetTheFastRunsBehindThemRefused(int slowRuns, long work, long sync) {
        leader.syncTime = sync * MILLI;
        for (int round = 0; round < 3; round++) {
            atOnce(slowRuns, work * MILLI, TIMEOUT);
            atOnce(1_200, MILLI / 2, TIMEOUT);
            arrive(0.3, 5, MILLI, TIMEOUT);
            assertAllSucceed(leader.calls);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 140, 300})
    void earlierSlowRunsDoNotGetABurstOfFastRunsRefused(long sync) {
        leader.syncTime = sync * MILLI;
        for (int i = 0; i < 10; i++) {
            assertAllSucceed(atOnce(1, 3 * SECOND, TIMEOUT));
        }

        assertAllSucceed(atOnce(900, 3 * MILLI, TIMEOUT));
    }

    @Test
    void commandWithNothingAheadIsNeverRefused() {
        arrive(3, 5, WORK, 200 * MILLI);
        leader.runUntilIdle();

        Call hopeless = leader.call("work", WORK, MILLI);
        leader.runUntilIdle();

        assertThat(hopeless.applied).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"disk", "query", "command"})
    void callsSucceedThroughAStallOfThreeSeconds(String cause) {
        arrive(0.7, 5, WORK, TIMEOUT);
        leader.runUntilIdle();

        leader.syncTime = cause.equals("disk") ? 3 * SECOND : MILLI;
        leader.queryWait = () -> cause.equals("query") ? 3 * SECOND : 0;
        leader.call("work", cause.equals("command") ? 3 * SECOND : WORK, TIMEOUT);
        leader.run(2 * MILLI);
        leader.syncTime = MILLI;
        leader.queryWait = () -> 0;
        arrive(0.7, 20, WORK, TIMEOUT);

        assertAllSucceed(leader.calls);
    }

    @ParameterizedTest
    @CsvSource({"140, 0.95", "300, 0.95", "1200, 0.7"})
    void slowCommitsDoNotLowerTheRate(long sync, double load) {
        leader.syncTime = sync * MILLI;

        assertAllSucceed(arrive(load, 60, WORK, TIMEOUT));
    }

    @ParameterizedTest
    @CsvSource({"20, 0.7", "60, 0.7", "40, 0.95", "40, 3"})
    void commandsOfAnOutageKeepTheLeaderBusyForLessThanTheirTimeout(int outageSeconds, double load) {
        arrive(0.7, 5, WORK, TIMEOUT);
        leader.runUntilIdle();
        leader.syncTime = outageSeconds * SECOND;
        leader.call("work", WORK, TIMEOUT);
        leader.run(2 * MILLI);
        leader.syncTime = MILLI;
        arrive(load, outageSeconds, WORK, TIMEOUT);
        long end = leader.now;

        List<Call> later = arrive(0.7, 30, WORK, TIMEOUT);
        leader.runUntilIdle();

        assertThat(count(leader.calls, call -> call.applied && !call.succeeded()) * WORK)
                .as("the work for callers that have left")
                .isLessThan(TIMEOUT + SECOND);
        assertThat(count(later, call -> !call.succeeded() && call.deadline > end + 2 * TIMEOUT))
                .isZero();
    }

    @Test
    void outageIsNotReportedAsOverload() {
        arrive(0.7, 5, WORK, TIMEOUT);
        leader.runUntilIdle();
        leader.syncTime = 60 * SECOND;

        List<Call> calls = arrive(0.7, 30, WORK, TIMEOUT);

        assertThat(count(calls, call -> call.outcome == Outcome.Kind.UNKNOWN)).isPositive();
        assertThat(count(calls, call -> call.outcome == Outcome.Kind.OVERLOADED))
                .isZero();
    }

    @Test
    void longCommandsRunWhileTheNextOneIsCommitted() {
        leader.syncTime = 300 * MILLI;
        assertAllSucceed(atOnce(1, 2 * SECOND, TIMEOUT));

        assertAllSucceed(atOnce(40, 2 * SECOND, 82 * SECOND));
    }

    @Test
    void commandsBehindAStallAreRefusedBeforeTheirDeadline() {
        arrive(3, 10, WORK, TIMEOUT);
        leader.queryWait = () -> 75 * SECOND;

        leader.run(2 * TIMEOUT);

        assertThat(leader.gate.count()).isEqualTo(leader.unapplied());
        assertThat(count(leader.calls, call -> call.outcome == Outcome.Kind.OVERLOADED && !call.refused()))
                .isZero();
    }

    @Test
    void timersAndEntriesWithoutACommandAreNeverRefused() {
        List<Call> earlier = arrive(3, 10, WORK, TIMEOUT);

        Call ordinary = leader.call("work", WORK, SECOND);
        Call timer = leader.call(TIMER, WORK, SECOND);
        Call empty = leader.call("", 0, SECOND);
        leader.runUntilIdle();

        assertThat(ordinary.refused()).isTrue();
        assertThat(List.of(timer, empty)).allMatch(call -> call.applied);
        assertThat(count(earlier, call -> call.endedAt > empty.endedAt))
                .as("overtaken within their queue")
                .isZero();
    }

    @Test
    void logHoldsASecondOfWorkUnlessAQueryHoldsTheLeaderUp() {
        arrive(3, 10, WORK, 90 * SECOND);
        assertThat(leader.unapplied()).isBetween(85, 105);

        leader.queryWait = () -> 75 * SECOND;
        leader.queue.heldUpByQuery(true);
        leader.run(SECOND);
        assertThat(leader.unapplied()).isEqualTo(leader.gate.count());

        atOnce(12_000, WORK, 900 * SECOND);
        assertThat(leader.unapplied()).isEqualTo(OverloadRule.MAX_UNAPPLIED);
    }

    @Test
    void endOfTheTermFreesAllPlacesAndReturnsOnlyWhatTheLogDoesNotHave() {
        arrive(3, 2, WORK, TIMEOUT);
        leader.queryWait = () -> 75 * SECOND;
        leader.run(100 * MILLI);
        int waiting = leader.gate.count() - leader.unapplied();

        leader.term = 0;
        leader.run(20 * MILLI);

        assertThat(leader.gate.count()).isZero();
        assertThat(count(leader.calls, call -> call.outcome == Outcome.Kind.NOT_TAKEN))
                .isPositive()
                .isEqualTo(waiting);
        assertThat(count(leader.calls, call -> call.outcome == null)).isEqualTo(leader.unapplied());

        leader.queryWait = () -> 0;
        leader.run(90 * SECOND);
        assertThat(leader.gate.count()).as("no place is released twice").isZero();
    }

    @Test
    void noCommandOvertakesOneThatTheLogHasTurnedDown() {
        arrive(3, 2, WORK, TIMEOUT);

        leader.entriesToTurnDown = 1;
        leader.runUntilIdle();

        assertThat(leader.calls.stream().dropWhile(call -> call.applied))
                .hasSizeGreaterThan(200)
                .allMatch(call -> call.outcome == Outcome.Kind.NOT_TAKEN);
    }

    @Test
    void onlyLastingRefusalsAreANotice() {
        assertThat(count(arrive(3, 5, WORK, TIMEOUT), Call::refused)).isPositive();
        assertThat(leader.refusals.notice(leader.now)).isNull();

        arrive(3, 5, WORK, TIMEOUT);
        assertThat(leader.refusals.notice(leader.now))
                .contains("refused " + count(leader.calls, Call::refused) + " commands");

        arrive(0.5, 10, WORK, TIMEOUT);
        assertThat(leader.refusals.notice(leader.now)).isNull();
    }

    /** Lets calls arrive at that multiple of the capacity. */
    private List<Call> arrive(double load, int seconds, long work, long timeout) {
        return arriveEvery((long) ((double) work / load), seconds, () -> work, timeout);
    }

    private List<Call> arriveEvery(long interval, int seconds, LongSupplier work, long timeout) {
        int first = leader.calls.size();
        long end = leader.now + seconds * SECOND;
        while (leader.now < end) {
            leader.call("work", work.getAsLong(), timeout);
            leader.run(interval);
        }
        return callsFrom(first);
    }

    private List<Call> atOnce(int count, long work, long timeout) {
        int first = leader.calls.size();
        for (int i = 0; i < count; i++) {
            leader.call("work", work, timeout);
        }
        return callsFrom(first);
    }

    private List<Call> callsFrom(int first) {
        return List.copyOf(leader.calls.subList(first, leader.calls.size()));
    }

    /** The share of the worst 5 s that went to commands whose callers got their results. */
    private double lowestShareOfUsefulWork(long start, int seconds) {
        long lowest = Long.MAX_VALUE;
        for (int second = 0; second + 5 <= seconds; second++) {
            long from = start + second * SECOND;
            long useful = leader.calls.stream()
                    .filter(call -> call.succeeded() && call.endedAt >= from && call.endedAt < from + 5 * SECOND)
                    .mapToLong(call -> call.work)
                    .sum();
            lowest = Math.min(lowest, useful);
        }
        return (double) lowest / (5 * SECOND);
    }

    private void assertAllSucceed(List<Call> calls) {
        leader.runUntilIdle();
        assertThat(count(calls, Call::refused)).as("refused").isZero();
        assertThat(count(calls, Call::unknown)).as("unknown").isZero();
    }

    private static long count(List<Call> calls, Predicate<Call> test) {
        return calls.stream().filter(test).count();
    }
}
