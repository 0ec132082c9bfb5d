package io.raftify.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.deployment.Availability.Excuse;
import io.raftify.deployment.Availability.Gap;
import io.raftify.deployment.Availability.Uptime;
import io.raftify.deployment.Call.Verb;
import io.raftify.deployment.LedgerCluster.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Each test observes 30 s. Member n1 has answered a query before that. */
class AvailabilityTests {

    private static final Duration LIMIT = Duration.ofSeconds(5);

    private final List<Call> calls = new ArrayList<>(List.of(call("n1", Verb.READ, -1, 0, "RETURNED 0 1")));
    private final List<Uptime> backlogs = new ArrayList<>();

    @Test
    void acceptsPausesBelowTheLimit() {
        succeedAt(4, 8, 12, 16, 20, 24, 28);

        assertThat(gaps(up("n1", -1, 99), up("n2", -1, 99))).isEmpty();
    }

    @Test
    void findsOutagesAtTheStartInTheMiddleAndAtTheEnd() {
        succeedAt(6, 10, 17, 21, 24);

        assertThat(gaps(up("n1", -1, 99), up("n2", -1, 99))).containsExactly(gap(0, 6), gap(10, 17), gap(24, 30));
    }

    @Test
    void queriesAndFailedCommandsEndNoOutage() {
        calls.add(call("n1", Verb.READ, 9, 10, "RETURNED 0 1"));
        calls.add(call("n1", Verb.PAY, 14, 15, "UNKNOWN timeout"));
        calls.add(call("n1", Verb.PAY, 19, 20, "REJECTED overloaded"));

        assertThat(gaps(up("n1", -1, 99), up("n2", -1, 99))).containsExactly(gap(0, 30));
    }

    @Test
    void outageCountsFromTheReturnOfAMajorityAlthoughOneMemberIsBehind() {
        succeedAt(2, 27);
        Availability availability = availability(up("n1", -1, 99), up("n2", -1, 3), up("n3", 20, 99));

        assertThat(availability.gapsOfAtLeast(LIMIT)).containsExactly(gap(20, 27));
        assertThat(availability.excused()).isEqualTo(Map.of(Excuse.NO_MAJORITY, Duration.ofSeconds(17)));
    }

    @Test
    void restartedMemberHasTheCurrentStateOnlyAfterAPromptQuery() {
        succeedAt(2);
        calls.add(call("n1", Verb.READ, 10, 14, "RETURNED 0 1"));
        calls.add(call("n1", Verb.READ, 15, 16, "UNKNOWN timeout"));
        calls.add(call("n1", Verb.READ, 21, 22, "RETURNED 0 1"));
        Availability availability = availability(up("n1", -1, 3), up("n1", 8, 99), up("n2", -1, 99), up("n3", -1, 99));

        assertThat(availability.gapsOfAtLeast(LIMIT)).containsExactly(gap(22, 30));
        assertThat(availability.excused()).isEqualTo(Map.of(Excuse.NO_CURRENT_STATE, Duration.ofSeconds(19)));
    }

    @Test
    void backlogExcusesAnOutageOnlyWhileTheMajorityNeedsThatMember() {
        backlogs.add(up("n3", 2, 20));
        Availability availability = availability(up("n1", -1, 99), up("n2", -1, 10), up("n3", -1, 99));

        assertThat(availability.gapsOfAtLeast(LIMIT)).containsExactly(gap(0, 10), gap(20, 30));
        assertThat(availability.excused()).isEqualTo(Map.of(Excuse.HELD_BACK, Duration.ofSeconds(10)));
    }

    @Test
    void slowedMemberCountsTowardTheMajorityButLosesTheCurrentState() {
        calls.add(call("n1", Verb.READ, 10, 11, "RETURNED 0 1"));
        Uptime slowed = new Uptime("n1", nanos(10), nanos(99), true);

        assertThat(availability(up("n1", -1, 10), slowed, up("n2", -1, 99)).excused())
                .isEqualTo(Map.of(Excuse.NO_CURRENT_STATE, Duration.ofSeconds(20)));
    }

    @Test
    void timelineShowsTheFaultsAndTheCommandsOfEachSecond() {
        succeedAt(2, 2, 26);
        calls.add(call("n1", Verb.PAY, 1, 2, "UNKNOWN timeout"));
        Timeline timeline = new Timeline(
                availability(up("n1", -1, 99), up("n2", -1, 99)), calls, List.of(new Event(nanos(2), "KILL of n3")));

        assertThat(timeline.text()).containsPattern("\n +2 +2 +1 +n1 n2 +n1 +KILL of n3\n +3 +0 +0 ");
        assertThat(timeline.outages(LIMIT)).containsExactly("No command succeeded for 24.0 s from second 2");
    }

    private void succeedAt(int... seconds) {
        for (int second : seconds) {
            calls.add(call("n1", Verb.PAY, second - 1, second, "RETURNED 1 a:1"));
        }
    }

    private List<Gap> gaps(Uptime... uptimes) {
        return availability(uptimes).gapsOfAtLeast(LIMIT);
    }

    private Availability availability(Uptime... uptimes) {
        return new Availability(List.of(uptimes), backlogs, calls, 0, nanos(30));
    }

    private static Uptime up(String member, int from, int to) {
        return new Uptime(member, nanos(from), nanos(to));
    }

    private static Gap gap(int from, int to) {
        return new Gap(nanos(from), nanos(to));
    }

    private static Call call(String member, Verb verb, int start, int end, String answer) {
        return new Call(member, verb, Book.PAYMENTS, "a", 1, nanos(start), nanos(end), false, Answer.parse(answer));
    }

    private static long nanos(int seconds) {
        return Duration.ofSeconds(seconds).toNanos();
    }
}
