package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.raftify.autoconfigure.Kiosks.Closed;
import io.raftify.autoconfigure.Kiosks.Declined;
import io.raftify.autoconfigure.Kiosks.Kiosk;
import io.raftify.node.ClusterChange;
import io.raftify.node.RaftException;
import io.raftify.node.RaftNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The running hash leaves out a part of some outcomes. A canary that differs in that part copies, and no cluster stops over it. */
@NullMarked
@Tag("slow")
class RetryAfterRolloutTests {

    private static final Duration DEADLINE = Duration.ofSeconds(60);
    private static final ConditionFactory PATIENTLY = await().atMost(DEADLINE);
    private static final List<String> HARMLESS_EDIT = List.of("raftify.deployment.revision=2");

    @TempDir
    Path directory;

    @Test
    void retryGetsTheFieldsOfTheFirstExceptionFromEveryLeader() throws Exception {
        try (Members members = members().start()) {
            assertThat(missing(members, "n1", "earlier")).isEqualTo(30);
            deploy(members, "n2", Kiosks.Edited.class);
            assertThat(missing(members, "n1", "first")).isEqualTo(30);

            deploy(members, "n3", Kiosks.Edited.class);
            deploy(members, "n1", Kiosks.Edited.class);

            for (String id : members.ids()) {
                lead(members, id);
                assertThat(missing(members, id, "first")).as(id).isEqualTo(30);
            }
            assertThat(missing(members, "n1", "second")).isEqualTo(38);
        }
    }

    @Test
    void retryGetsTheFirstResultOfACommandThatVaries() throws Exception {
        try (Members members = members().start()) {
            // The members learn from a few comparisons that the result varies.
            for (int round = 1; round <= 10; round++) {
                assertThat(fee(members, "n1", "earlier" + round)).isEqualTo(30);
                compareStates(members, round);
            }
            deploy(members, "n2", Kiosks.Edited.class);
            assertThat(fee(members, "n1", "first")).isEqualTo(30);

            deploy(members, "n3", Kiosks.Edited.class);
            deploy(members, "n1", Kiosks.Edited.class);

            for (String id : members.ids()) {
                lead(members, id);
                assertThat(fee(members, id, "first")).as(id).isEqualTo(30);
            }
            assertThat(fee(members, "n1", "second")).isEqualTo(38);
        }
    }

    @Test
    void memberThatWasDownDuringTheSwitchGetsTheFieldsOfTheFirstException() throws Exception {
        try (Members members = members().start()) {
            assertThat(missing(members, "n1", "earlier")).isEqualTo(30);
            deploy(members, "n2", Kiosks.Edited.class);
            assertThat(missing(members, "n1", "first")).isEqualTo(30);
            deploy(members, "n3", Kiosks.Edited.class);
            PATIENTLY.until(() -> !members.leader().equals("n1"));
            members.crash("n1");
            assertThat(missing(members, "n2", "second")).isEqualTo(38);

            // It has no snapshot, so it runs the commands of the first build again.
            members.runs("n1", Kiosks.Edited.class).start("n1");
            members.awaitReady("n1");

            lead(members, "n1");
            assertThat(missing(members, "n1", "first")).isEqualTo(30);
        }
    }

    @Test
    void canaryWithTheSameExceptionDoesNotStandBy() {
        try (Members members = members().start()) {
            assertThat(missing(members, "n1", "earlier")).isEqualTo(30);
            members.with("n2", HARMLESS_EDIT);
            deploy(members, "n2", Kiosks.First.class);

            assertThat(missing(members, "n1", "first")).isEqualTo(30);

            compareStates(members, 2);
            assertThat(node(members, "n2").deployment().standbys()).isEmpty();
        }
    }

    @Test
    void exceptionWithATimestampLetsAHarmlessEditStartAfterACrashOfAll() {
        try (Members members = members().start()) {
            for (int round = 1; round <= 3; round++) {
                open(members, "n1", "earlier" + round);
                compareStates(members, round);
            }
            // A graceful stop seals the state. It writes no snapshot here, so the next start replays the whole log.
            members.ids().forEach(id -> members.with(id, HARMLESS_EDIT));
            members.stop(members.leader());
            members.leader();
            members.ids().forEach(members::crash);

            members.start();

            assertThat(answer(() -> members.bean("n2", Kiosk.class).count("later")))
                    .isEqualTo(4);
            compareStates(members, 4);
        }
    }

    @Test
    void exceptionWithATimestampLetsTheOnlyVoterReturnBesideALearnerOfTheFirstBuild() throws Exception {
        try (Members members = new Members(2, directory, Kiosks.First.class, Members.NO_SHUTDOWN_SNAPSHOT).start()) {
            lead(members, "n1");
            node(members, "n1").change(ClusterChange.demote("n2"), DEADLINE).get();
            long before = members.status("n1").commitIndex();
            open(members, "n1", "earlier");
            // A mark and its seal follow the command.
            PATIENTLY.until(() -> members.status("n2").commitIndex() >= before + 3);
            open(members, "n1", "last");
            compareStates(members, 2);
            members.crash("n1");

            members.with("n1", HARMLESS_EDIT);
            members.start("n1");

            assertThat(answer(() -> members.bean("n1", Kiosk.class).count("later")))
                    .isEqualTo(3);
            compareStates(members, 3);
        }
    }

    @Test
    void exceptionWithATimestampStopsNoCanary() {
        try (Members members = new Members(3, directory, Kiosks.First.class).start()) {
            int calls = 1;
            open(members, "n1", "call" + calls);
            for (String id : List.of("n2", "n3", "n1")) {
                members.with(id, HARMLESS_EDIT);
                deploy(members, id, Kiosks.First.class);
                calls++;
                open(members, id, "call" + calls);
                compareStates(members, calls);
            }
            for (String id : members.ids()) {
                assertThat(node(members, id).warnings()).doesNotContainKeys("diverged", "statesDiffer");
            }
        }
    }

    private Members members() {
        return new Members(
                3, directory, Kiosks.First.class, Members.NO_SHUTDOWN_SNAPSHOT, "raftify.election.timeout=1s");
    }

    private static void deploy(Members members, String id, Class<?> build) {
        members.stop(id);
        members.runs(id, build).start(id);
        members.awaitReady(id);
    }

    private static void lead(Members members, String id) throws Exception {
        node(members, id).change(ClusterChange.lead(id), DEADLINE).get();
    }

    /** A member in doubt compares its state with the leader's before it answers. */
    private static void compareStates(Members members, int calls) {
        for (String id : members.ids()) {
            assertThat(answer(members.bean(id, Kiosk.class)::calls)).as(id).isEqualTo(calls);
        }
    }

    private static int missing(Members members, String id, String order) {
        return answer(() -> {
            try {
                members.bean(id, Kiosk.class).charge(order);
                return 0;
            } catch (Declined declined) {
                return declined.missing;
            }
        });
    }

    private static int fee(Members members, String id, String order) {
        return answer(() -> members.bean(id, Kiosk.class).stamp(order)).fee();
    }

    private static void open(Members members, String id, String order) {
        PATIENTLY.untilAsserted(() -> assertThatExceptionOfType(Closed.class)
                .isThrownBy(() -> members.bean(id, Kiosk.class).open(order)));
    }

    /** Repeats a call until it gets an answer, and returns that first answer. */
    private static <T> T answer(Callable<T> call) {
        return PATIENTLY.ignoreExceptionsInstanceOf(RaftException.class).until(call, first -> true);
    }

    private static RaftNode node(Members members, String id) {
        return members.bean(id, RaftNode.class);
    }
}
