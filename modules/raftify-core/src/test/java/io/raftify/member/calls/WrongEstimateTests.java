package io.raftify.member.calls;

import static io.raftify.member.calls.SimulatedLeader.MILLI;
import static io.raftify.member.calls.SimulatedLeader.SECOND;
import static io.raftify.member.calls.SimulatedLoad.TIMEOUT;
import static io.raftify.member.calls.SimulatedLoad.assertAllSucceed;
import static io.raftify.member.calls.SimulatedLoad.begunFrom;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.member.calls.SimulatedLeader.Call;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An estimate can be wrong, so it must not refuse commands that would be in time. Runs in simulated time. */
@NullMarked
class WrongEstimateTests {

    private final SimulatedLeader leader = new SimulatedLeader(10_000, Long.MAX_VALUE);
    private final SimulatedLoad load = new SimulatedLoad(leader);

    @Tag("extended")
    @ParameterizedTest
    @CsvSource({
        // the work of the other commands in microseconds; the timeout in ms; the second from which all calls succeed
        "500, 5000, 14",
        "500, 100, 14",
        "10000, 5000, 22",
        "10000, 500, 22"
    })
    void commandSucceedsAgainAfterOneSlowRun(long otherMicros, long timeout, long recoveredAt) {
        load.threads(16, MILLI, 30, () -> leader.call("other", otherMicros * 1_000, TIMEOUT));
        // These pile up during the slow run, so that it ends in a backlog.
        load.atRate(300, 10, () -> leader.call("cheap", MILLI, TIMEOUT));
        List<Call> consumed = load.consumer(200 * MILLI, 30, () -> {
            boolean slow = leader.now >= 2 * SECOND && leader.now < 3 * SECOND;
            return leader.call("a", "consume", slow ? 9 * SECOND : 2 * MILLI, timeout * MILLI);
        });
        load.finish();

        assertAllSucceed(begunFrom(recoveredAt * SECOND, consumed));
    }

    @Test
    void commandThatHasProvedSlowRunsAgainAfterTenTimesItsEstimate() {
        load.threads(16, MILLI, 140, () -> leader.call("other", 10 * MILLI, TIMEOUT));
        List<Call> consumed = load.threads(1, 200 * MILLI, 140, () -> {
            boolean slow = leader.now < 60 * SECOND;
            return leader.call("a", "consume", slow ? 9 * SECOND : 2 * MILLI, TIMEOUT);
        });
        load.finish();

        assertThat(begunFrom(30 * SECOND, consumed))
                .filteredOn(call -> call.begunAt < 100 * SECOND)
                .isNotEmpty()
                .allMatch(Call::refused);
        assertAllSucceed(begunFrom(125 * SECOND, consumed));
    }

    @ParameterizedTest
    @CsvSource({"b, 1, 1000", "b, 3, 600", "a, 1, 1000", "a, 3, 600"})
    void slowRowsDoNotGetAnImportRefused(String customer, int slowRows, long millis) {
        load.atRate(5, 25, () -> leader.call(customer, "order", MILLI, TIMEOUT));

        List<Call> rows = load.batch(
                "a",
                7_000,
                row -> (row > 0 && row % 1_000 == 0 && row / 1_000 <= slowRows ? millis : 3) * MILLI,
                90 * SECOND);
        load.finish();

        assertAllSucceed(rows);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void largeOrdersDoNotGetSmallOnesRefused(String customer) {
        load.atRate(150, 15, () -> leader.call("a", "order", MILLI, TIMEOUT));
        leader.run(5 * SECOND);

        for (int i = 0; i < 25; i++) {
            leader.call(customer, "order", 100 * MILLI, TIMEOUT);
        }
        load.finish();

        assertAllSucceed(leader.calls);
    }

    @Test
    void commandIsRefusedOnArrivalOnceOthersHaveReallyWaited() {
        load.flood("a", 3, 10);
        leader.run(2_500 * MILLI);
        Call early = leader.call("a", "flood", 10 * MILLI, 4 * SECOND);
        Call impatient = leader.call("a", "flood", 10 * MILLI, 900 * MILLI);
        assertThat(early.outcome).isNull();
        assertThat(impatient.refused()).isTrue();

        leader.run(5 * SECOND);
        assertThat(leader.call("a", "flood", 10 * MILLI, 2 * SECOND).refused()).isTrue();
        assertThat(early.refused()).isTrue();
        assertThat(early.deadline - early.endedAt)
                .as("the time for its refusal")
                .isGreaterThan(SECOND / 2);
    }
}
