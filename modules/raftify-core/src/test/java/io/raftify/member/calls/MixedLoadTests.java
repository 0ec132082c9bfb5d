package io.raftify.member.calls;

import static io.raftify.member.calls.SimulatedLeader.CLIENT;
import static io.raftify.member.calls.SimulatedLeader.EFFECT;
import static io.raftify.member.calls.SimulatedLeader.LEADER;
import static io.raftify.member.calls.SimulatedLeader.LOCK;
import static io.raftify.member.calls.SimulatedLeader.MILLI;
import static io.raftify.member.calls.SimulatedLeader.SECOND;
import static io.raftify.member.calls.SimulatedLoad.TIMEOUT;
import static io.raftify.member.calls.SimulatedLoad.assertAllSucceed;
import static io.raftify.member.calls.SimulatedLoad.begunFrom;
import static io.raftify.member.calls.SimulatedLoad.count;
import static io.raftify.member.calls.SimulatedLoad.share;
import static io.raftify.member.calls.SimulatedLoad.usefulWork;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.member.calls.SimulatedLeader.Call;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What several senders get from a leader that serves them in the order of arrival, and must also get from any other rule. */
@NullMarked
@Tag("extended")
class MixedLoadTests {

    private final SimulatedLeader leader = new SimulatedLeader(10_000, Long.MAX_VALUE);
    private final SimulatedLoad load = new SimulatedLoad(leader);

    @ParameterizedTest
    @ValueSource(strings = {"a", CLIENT, "a b leader", "a b leader client"})
    void burstKeepsTheCapacity(String senders) {
        String[] all = senders.split(" ", -1);
        for (String sender : all) {
            load.flood(sender, 3.0 / all.length, 30);
        }
        load.finish();

        for (long from = 0; from <= 25 * SECOND; from += SECOND) {
            assertThat(usefulWork(leader.calls, from, from + 5 * SECOND)).isGreaterThan(0.9);
        }
        assertThat(share(leader.calls, Call::unknown)).isLessThan(0.01);
    }

    @ParameterizedTest
    @CsvSource({
        // timeout and work in ms; the unknown outcomes of preview 9 in percent
        "50, 2, 2.4",
        "50, 10, 2.4",
        "50, 35, 2.5",
        "100, 10, 2.3",
        "100, 60, 2.4",
        "100, 80, 2.4",
        "500, 10, 1.3",
        "500, 200, 1.3",
        "500, 400, 1.8"
    })
    void shortTimeoutsHaveFewUnknownOutcomes(long timeout, long work, double earlier) {
        for (String sender : List.of("a", "b", LEADER)) {
            load.atRate(1_000.0 / work, 60, () -> leader.call(sender, "work", work * MILLI, timeout * MILLI));
            leader.run(work * MILLI / 3);
        }
        load.finish();

        assertThat(100 * share(leader.calls, Call::unknown)).isLessThanOrEqualTo(earlier + 1);
    }

    @ParameterizedTest
    @CsvSource({
        // the timeout in ms; the unknown outcomes of preview 9, among 100 calls
        "50, 5",
        "100, 5",
        "500, 3"
    })
    void rareCallerWithAShortTimeoutIsToldInTimeBesideAnImport(long timeout, long earlier) {
        load.batch("a", 7_000, row -> 3 * MILLI, 90 * SECOND);
        List<Call> rare = load.atRate(4, 25, () -> leader.call("b", "order", MILLI, timeout * MILLI));
        load.finish();

        assertThat(count(rare, Call::unknown)).isLessThanOrEqualTo(earlier + 1);
    }

    @ParameterizedTest
    @ValueSource(longs = {10, 400})
    void burstThatFitsItsTimeoutSucceedsBesideAnotherMembersLoad(long slowestRun) {
        load.flood("b", 0.2, 20);
        leader.run(5 * SECOND);

        load.batch("a", 430, row -> (row == 100 ? slowestRun : 10) * MILLI, TIMEOUT);
        load.finish();

        assertAllSucceed(leader.calls);
    }

    @ParameterizedTest
    @CsvSource({"b, 5", "a, 5", "a, 30", "client, 5"})
    void importSucceedsWhenTimersAndOneOrderArriveAfterIt(String senderOfOrder, long timeoutOfOrder) {
        List<Call> rows = load.batch("a", 2_100, row -> 10 * MILLI, 30 * SECOND);
        leader.run(SECOND);
        load.timers(700, 30 * MILLI);
        leader.run(2 * SECOND);

        leader.call(senderOfOrder, "order", MILLI, timeoutOfOrder * SECOND);
        load.finish();

        assertAllSucceed(rows);
    }

    @Test
    void importSucceedsBesideTimersAndTheOrdersOfItsOwnMember() {
        List<Call> rows = load.batch("a", 2_100, row -> 10 * MILLI, 24 * SECOND);
        leader.run(SECOND);
        load.timers(700, 30 * MILLI);

        load.atRate(1, 14, () -> leader.call("a", "order", MILLI, TIMEOUT));
        load.finish();

        assertAllSucceed(rows);
    }

    @Test
    void entriesKeepTheOrderOfTheirArrivalWhileAllCanBeInTime() {
        load.batch("a", 2_000, row -> 10 * MILLI, 90 * SECOND);
        load.timers(100, 30 * MILLI);
        for (String sender : List.of("b", CLIENT, EFFECT)) {
            load.atRate(5, 20, () -> leader.call(sender, "order", MILLI, 60 * SECOND));
        }
        load.finish();

        assertThat(leader.logged()).isEqualTo(leader.calls);
    }

    @Test
    void lockIsGrantedOnAFloodedMember() {
        load.flood("a", 3, 30);
        List<Call> locks = load.atRate(1, 30, () -> leader.call("a", LOCK, MILLI, TIMEOUT));
        load.finish();

        assertAllSucceed(begunFrom(7 * SECOND, locks));
    }

    @ParameterizedTest
    @ValueSource(longs = {500, 10_000})
    void commandThatStaysSlowIsShutOutAndTheOthersGoOn(long otherMicros) {
        List<Call> others = load.threads(16, MILLI, 70, () -> leader.call("other", otherMicros * 1_000, TIMEOUT));
        List<Call> slow = load.threads(1, 200 * MILLI, 70, () -> leader.call("a", "consume", 9 * SECOND, TIMEOUT));
        load.finish();

        assertThat(count(slow, call -> call.applied)).isLessThanOrEqualTo(3);
        assertAllSucceed(begunFrom(40 * SECOND, others));
    }
}
