package io.raftify.member.calls;

import static io.raftify.member.calls.SimulatedLeader.CLIENT;
import static io.raftify.member.calls.SimulatedLeader.COMPLETION;
import static io.raftify.member.calls.SimulatedLeader.EFFECT;
import static io.raftify.member.calls.SimulatedLeader.LEADER;
import static io.raftify.member.calls.SimulatedLeader.LOCK;
import static io.raftify.member.calls.SimulatedLeader.MILLI;
import static io.raftify.member.calls.SimulatedLeader.SECOND;
import static io.raftify.member.calls.SimulatedLeader.TIMER;
import static io.raftify.member.calls.SimulatedLoad.TIMEOUT;
import static io.raftify.member.calls.SimulatedLoad.assertAllSucceed;
import static io.raftify.member.calls.SimulatedLoad.begunFrom;
import static io.raftify.member.calls.SimulatedLoad.share;
import static io.raftify.member.calls.SimulatedLoad.usefulWork;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.member.calls.SimulatedLeader.Call;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Under overload, one sender cannot take everything. Runs in simulated time. */
@NullMarked
class SenderTurnsTests {

    /** The leader needs some seconds of a flood to see that calls are late. */
    private static final long SETTLED = 7 * SECOND;

    private SimulatedLeader leader = new SimulatedLeader(10_000, Long.MAX_VALUE);
    private SimulatedLoad load = new SimulatedLoad(leader);

    @ParameterizedTest
    @ValueSource(strings = {"import", "client", "timers", "leader", "three senders"})
    void ordersAndLocksSucceedBesideAnotherSender(String other) {
        switch (other) {
            case "import" -> load.batch("a", 7_000, row -> 3 * MILLI, 90 * SECOND);
            case "client" -> load.flood(CLIENT, 2, 20);
            case "timers" -> load.timers(700, 30 * MILLI);
            case "leader" -> load.flood(LEADER, 50, 20);
            default -> List.of("a", LEADER, CLIENT).forEach(sender -> load.flood(sender, 20, 20));
        }
        List<Call> orders = load.atRate(10, 20, () -> leader.call("b", "order", MILLI, TIMEOUT));
        List<Call> locks = load.atRate(1, 20, () -> leader.call("b", LOCK, MILLI, TIMEOUT));
        load.finish();

        assertThat(share(begunFrom(SETTLED, orders), Call::succeeded)).isGreaterThanOrEqualTo(0.8);
        assertAllSucceed(begunFrom(SETTLED, locks));
    }

    @Test
    void oneSlowRunDoesNotShutItsSenderOutAfterwards() {
        List.of("a", LEADER, CLIENT).forEach(sender -> load.flood(sender, 2, 50));
        List<Call> orders = load.atRate(10, 50, () -> leader.call("b", "order", MILLI, TIMEOUT));
        leader.run(10 * SECOND);

        Call slow = leader.call("b", "report", 9 * SECOND, TIMEOUT);
        load.finish();

        assertThat(slow.applied).isTrue();
        assertThat(share(begunFrom(25 * SECOND, orders), Call::succeeded)).isGreaterThanOrEqualTo(0.8);
    }

    @Test
    void lockAloneMakesTheSendersTakeTurns() {
        load.batch("a", 7_000, row -> 3 * MILLI, 90 * SECOND);
        leader.run(5 * SECOND);

        Call lock = leader.call("b", LOCK, MILLI, TIMEOUT);
        load.finish();

        assertThat(lock.succeeded()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"leader, 2", "leader, 200", "a leader client, 2", "a leader client, 70"})
    void commandsOfEffectsSucceedInARush(String senders, int multiple) {
        for (String sender : senders.split(" ", -1)) {
            load.atRate(20.0 * multiple, 30, () -> leader.call(sender, "buy", 50 * MILLI, TIMEOUT));
        }
        leader.run(SETTLED);

        List<Call> returned = load.atRate(3, 16, () -> leader.call(EFFECT, "return", MILLI, TIMEOUT));
        List<Call> completed = load.atRate(3, 16, () -> leader.call(COMPLETION, MILLI, TIMEOUT));
        load.finish();

        assertAllSucceed(returned);
        assertAllSucceed(completed);
    }

    @Test
    void sixteenThreadsOfEffectsWaitOnlyForTheLog() {
        load.atRate(40, 35, () -> leader.call("buy", 50 * MILLI, TIMEOUT));
        leader.run(SETTLED);

        List<Call> commands = load.threads(16, SECOND, 24, () -> leader.call(EFFECT, "note", MILLI, TIMEOUT));
        load.finish();

        assertAllSucceed(commands);
        assertThat(commands).hasSizeGreaterThan(150);
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 50, 400})
    void queuesGetEqualSharesOfWorkWhateverTheirCommandsCost(long millis) {
        List<Call> usual = load.flood("a", 2, 60);
        List<Call> other = load.atRate(2_000.0 / millis, 60, () -> leader.call("b", "other", millis * MILLI, TIMEOUT));
        load.finish();

        assertThat(usefulWork(usual, 10 * SECOND, 60 * SECOND)).isBetween(0.45, 0.55);
        assertThat(usefulWork(other, 10 * SECOND, 60 * SECOND)).isBetween(0.45, 0.55);
    }

    @ParameterizedTest
    @CsvSource({"5, 50", "1, 100", "2, 200"})
    void sendersWhoseOrdersDifferInSizeShareTheWorkAndGetTheirAnswers(long small, long large) {
        List<Call> cheap = load.atRate(2_000.0 / small, 40, () -> leader.call("a", "order", small * MILLI, TIMEOUT));
        List<Call> costly = load.atRate(2_000.0 / large, 40, () -> leader.call("b", "order", large * MILLI, TIMEOUT));
        load.finish();

        for (List<Call> calls : List.of(cheap, costly)) {
            assertThat(usefulWork(calls, 10 * SECOND, 40 * SECOND)).isBetween(0.45, 0.55);
            assertThat(share(begunFrom(SETTLED, calls), Call::unknown)).isLessThan(0.01);
        }
    }

    @Test
    void emptyQueueSavesUpNoShare() {
        List<Call> first = load.flood("a", 2, 50);
        load.atRate(1, 30, () -> leader.call("b", "flood", 10 * MILLI, TIMEOUT));
        leader.run(30 * SECOND);

        load.flood("b", 2, 20);
        load.finish();

        assertThat(usefulWork(first, 32 * SECOND, 42 * SECOND)).isBetween(0.45, 0.55);
    }

    @Test
    void batchSucceedsIfItsTimeoutCoversItsWorkAtItsShare() {
        List<Call> large = load.batch(LEADER, 6_000, row -> 10 * MILLI, 90 * SECOND);
        leader.run(3 * SECOND);

        List<Call> small = load.batch("b", 1_000, row -> 10 * MILLI, 30 * SECOND);
        load.finish();

        assertAllSucceed(small);
        assertAllSucceed(large);
    }

    @Test
    void orderOfArrivalReturnsFiveSecondsAfterTheLastCommandThatNeededTurns() {
        leader.call("a", "row", 10 * MILLI, TIMEOUT);
        load.finish();
        List<Call> rows = load.batch("a", 3_000, row -> 10 * MILLI, 90 * SECOND);
        leader.run(3 * SECOND);
        leader.call("b", "order", MILLI, TIMEOUT);
        leader.run(4 * SECOND);
        Call early = leader.call(TIMER, MILLI, TIMEOUT);
        leader.run(2 * SECOND);
        Call late = leader.call(TIMER, MILLI, TIMEOUT);
        load.finish();

        assertThat(early.succeeded()).isTrue();
        assertThat(rows).allMatch(row -> row.endedAt < late.endedAt);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void timerOvertakesAWaitingPaymentOnlyIfTheSendersMayTakeTurns(boolean mayTakeTurns) {
        useLeaderThat(mayTakeTurns);
        leader.call("a", "row", 100 * MILLI, TIMEOUT);
        leader.run(SECOND);
        load.batch("a", 120, row -> 100 * MILLI, 30 * SECOND);
        Call payment = leader.call("a", "pay", MILLI, 30 * SECOND);
        leader.run(3 * SECOND);
        leader.call("b", LOCK, MILLI, TIMEOUT);
        leader.run(2 * SECOND);

        Call expiry = leader.call(TIMER, MILLI, TIMEOUT);
        load.finish();

        assertThat(payment.succeeded()).isTrue();
        assertThat(expiry.endedAt < payment.endedAt).isEqualTo(mayTakeTurns);
    }

    @ParameterizedTest
    @CsvSource({"lock, 4, true", "lock, 4, false", "order, 10, true", "order, 10, false"})
    void batchLosesRowsToLaterTimersOnlyIfTheSendersMayTakeTurns(String command, int callers, boolean mayTakeTurns) {
        useLeaderThat(mayTakeTurns);
        leader.call("a", "row", 100 * MILLI, TIMEOUT);
        leader.run(SECOND);
        List<Call> rows = load.batch("a", 210, row -> 100 * MILLI, 30 * SECOND);
        leader.run(SECOND);
        load.timers(200, 100 * MILLI);
        leader.run(SECOND);

        load.threads(callers, 100 * MILLI, 30, () -> leader.call("b", command, MILLI, TIMEOUT));
        load.finish();

        assertThat(rows.stream().allMatch(Call::succeeded)).isEqualTo(!mayTakeTurns);
    }

    @Test
    void withoutTurnsAllSendersKeepTheOrderOfArrivalAndLateCallsAreRefused() {
        useLeaderThat(false);
        List.of("a", LEADER, CLIENT).forEach(sender -> load.flood(sender, 2, 20));
        load.atRate(5, 20, () -> leader.call(TIMER, MILLI, TIMEOUT));
        load.atRate(1, 20, () -> leader.call("b", LOCK, MILLI, SECOND));
        load.finish();

        assertThat(leader.logged())
                .isEqualTo(leader.calls.stream().filter(call -> call.applied).toList());
        assertThat(usefulWork(leader.calls, SETTLED, 20 * SECOND)).isGreaterThan(0.9);
    }

    private void useLeaderThat(boolean mayTakeTurns) {
        leader = new SimulatedLeader(10_000, Long.MAX_VALUE, mayTakeTurns);
        load = new SimulatedLoad(leader);
    }

    @Test
    void timersThatHaveNeverRunGetOnlyTheirShareBesideAnImport() {
        leader.call("a", "row", 10 * MILLI, TIMEOUT);
        leader.run(SECOND);
        List<Call> rows = load.batch("a", 2_100, row -> 10 * MILLI, 30 * SECOND);
        leader.run(SECOND);
        load.timers(700, 30 * MILLI);
        leader.run(2 * SECOND);

        Call order = leader.call("b", "order", MILLI, TIMEOUT);
        load.finish();

        assertAllSucceed(rows);
        assertThat(rows).allMatch(row -> row.endedAt - row.begunAt < 26 * SECOND);
        assertThat(order.succeeded()).isTrue();
    }

    @Test
    void cheapCommandThatHasNeverRunSavesUpNoShareFromItsCorrectedCharges() {
        leader.call("a", "row", 10 * MILLI, TIMEOUT);
        leader.run(SECOND);
        load.batch("a", 400, row -> 10 * MILLI, 30 * SECOND);
        leader.run(2 * SECOND);
        leader.call("b", "order", MILLI, 2 * SECOND);
        // The turns have begun, and all rows are in the log. So the new command is the only one that waits.
        leader.run(1_500 * MILLI);

        load.atRate(4_000, 20, () -> leader.call("c", "new", MILLI, 90 * SECOND));
        leader.run(2 * SECOND);
        List<Call> orders = load.atRate(10, 10, () -> leader.call("b", "order", MILLI, TIMEOUT));
        load.finish();

        assertAllSucceed(orders);
    }

    @Test
    void callsKeepTheirOrderWithinAQueue() {
        long seed = Long.getLong("raftify.test.seed", 1);
        System.out.println("Seed: " + seed);
        Random random = new Random(seed);
        List<List<Call>> queues = new ArrayList<>();
        for (String sender : List.of("a", LEADER, CLIENT, EFFECT)) {
            queues.add(load.atRate(50 + random.nextInt(100), 20, () -> {
                String name = List.of("order", "row", LOCK).get(random.nextInt(3));
                return leader.call(sender, name, random.nextInt(20) * MILLI, (1 + random.nextInt(20)) * SECOND);
            }));
        }
        load.finish();

        List<Call> logged = leader.logged();
        for (List<Call> queue : queues) {
            Set<Call> own = Set.copyOf(queue);
            assertThat(logged.stream().filter(own::contains).toList())
                    .isEqualTo(queue.stream().filter(call -> call.applied).toList());
        }
        assertThat(logged)
                .isNotEqualTo(leader.calls.stream().filter(call -> call.applied).toList());
    }

    @ParameterizedTest
    @CsvSource({"1000, 1000000000", "1000000, 1000000"})
    void floodLeavesTheLastTenthOfALimitToOthersAndToItsOwnLocks(int maxPending, long maxPendingBytes) {
        leader = new SimulatedLeader(maxPending, maxPendingBytes);
        load = new SimulatedLoad(leader);
        leader.entrySize = 1_000;
        load.atRate(2_000, 20, () -> leader.call("a", "row", 10 * MILLI, 90 * SECOND));
        leader.run(SETTLED);
        assertThat(leader.gate.count()).isBetween(890, 900);

        List<Call> orders = load.atRate(10, 10, () -> leader.call("b", "order", MILLI, TIMEOUT));
        List<Call> locks = load.atRate(1, 10, () -> leader.call("a", LOCK, MILLI, 20 * SECOND));
        load.finish();
        assertAllSucceed(orders);
        assertAllSucceed(locks);

        leader.run(2 * SECOND);
        List<Call> rows = load.batch("a", 1_000, row -> 10 * MILLI, 90 * SECOND);
        load.finish();
        assertAllSucceed(rows);
    }
}
