package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.raftify.actuate.Readiness;
import io.raftify.node.RaftNode;
import io.raftify.node.ReadUnavailableException;
import io.raftify.replication.Resync;
import io.raftify.replication.UnsupportedCommandException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.util.FileSystemUtils;

/** Real members of two builds, of which one decides while the other stands by. */
@NullMarked
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class StandbyTests {

    private static final Duration DEADLINE = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private Members members;
    private String leader;
    private String first;
    private String second;
    private long total;
    private int payments;

    @AfterEach
    void close() {
        members.close();
    }

    @ParameterizedTest
    @CsvSource({"false, capped", "true, rejecting", "true, capped", "false, rejecting"})
    void editedRuleAppliesFromTheSwitchAndEndsWithTheRollback(boolean retyped, String rule, CapturedOutput output) {
        start();
        queries(leader).fill(1_000, 0);
        Class<?> next = retyped ? Tills.Second.class : Tills.First.class;

        deploy(first, next, rule);
        payEverywhere("full");
        assertThat(node(first).deployment().standbys()).containsExactly(first);
        deploy(second, next, rule);
        payEverywhere(rule);
        deploy(leader, next, rule);
        payEverywhere(rule);
        deploy(leader, Tills.First.class, "full");
        payEverywhere(rule);
        deploy(second, Tills.First.class, "full");
        payEverywhere("full");
        deploy(first, Tills.First.class, "full");
        payEverywhere("full");

        assertThat(output).contains("stands by").doesNotContain("Copying all", "stops serving");
        for (String id : members.ids()) {
            assertThat(queries(id).idsOf(100)).hasSize(9);
            await().atMost(DEADLINE)
                    .untilAsserted(() ->
                            assertThat(node(id).warnings()).doesNotContainKeys("deploymentUnfinished", "diverged"));
        }
    }

    @Test
    void editThatChangesNothingLosesNoEventAndCopiesNothing(CapturedOutput output) {
        start();
        pay(leader, 1, 1);
        deploy(first, Tills.First.class, "capped");
        await().atMost(DEADLINE).until(() -> !events(first).isEmpty());
        events(first).clear();

        till(leader).pay("a", 10, null);
        till(second).pay("b", 20, null);

        await().atMost(DEADLINE).until(() -> events(first).size() >= 2);
        assertThat(events(first)).containsExactly(new Tills.Booked("a", 10), new Tills.Booked("b", 20));
        assertThat(queries(first).total()).isEqualTo(31);
        assertThat(output).doesNotContain("stands by");
    }

    @Test
    void wrongEffectReachesNeitherAListenerNorALocalQuery() {
        start();
        pay(leader, 1, 1);
        deploy(first, Tills.First.class, "capped");
        await().atMost(DEADLINE).until(() -> !events(first).isEmpty());
        events(first).clear();

        till(leader).pay("large", 100, null);

        await().atMost(DEADLINE).pollInterval(Duration.ofMillis(1)).until(() -> {
            long seen = queries(first).localTotal();
            assertThat(seen).isIn(1L, 101L);
            return seen == 101;
        });
        await().atMost(DEADLINE).until(() -> !events(first).isEmpty());
        assertThat(events(first)).hasOnlyElementsOfType(Resync.class);
        assertThat(queries(first).idsOf(0))
                .as("rows that only this build wrote")
                .isEmpty();
    }

    @Test
    void retryAfterTheSwitchGetsTheAnswerOfThePreviousBuild() {
        start();
        deploy(first, Tills.First.class, "rejecting");
        members.stop(second);
        till(leader).pay("large", 100, null);
        deploy(second, Tills.First.class, "rejecting");

        till(second).pay("large", 100, null);

        assertThat(members.leader()).isNotEqualTo(leader);
        assertThat(queries(second).total()).isEqualTo(100);
    }

    @Test
    void onlyNewCommandsAndValuesWaitAndAMemberThatCannotHoldThemAsksTheLeader(CapturedOutput output) {
        start();
        pay(leader, 1, 1);
        deploy(first, Tills.Second.class, "full");
        Tills.NotedBook book = members.bean(first, Tills.NotedBook.class);

        pay(first, 1, 1);
        assertThatExceptionOfType(UnsupportedCommandException.class)
                .isThrownBy(() -> book.tip(1))
                .withMessageContaining("a majority of the voters");
        assertThatExceptionOfType(UnsupportedCommandException.class)
                .isThrownBy(() -> till(first).pay("noted", 1, "thanks"))
                .withMessageContaining("Payment.note");
        deploy(second, Tills.Second.class, "full");
        assertThat(book.tip(1)).isEqualTo(3);
        assertThat(queries(leader).total()).isEqualTo(3);
        till(first).pay("noted", 7, "thanks");

        assertThat(queries(leader).idsOf(7)).containsExactly("noted");
        till(leader).pay("plain", 1, null);
        assertThat(queries(leader).localTotal()).isEqualTo(11);
        assertThat(Readiness.of(members.status(leader)).ready()).isTrue();
        assertThatExceptionOfType(ReadUnavailableException.class)
                .isThrownBy(() -> queries(leader).visit(amount -> {}));
        deploy(leader, Tills.Second.class, "full");
        assertThat(queries(leader).total()).isEqualTo(11);
        assertThat(output)
                .contains("No snapshot was written at shutdown: the member's state lacks the latest entries")
                .doesNotContain("at shutdown: io.raftify");
    }

    @Test
    void localFailureOfACopyIsNotBlamedOnAPeer(CapturedOutput output) throws Exception {
        // At this level, only a copy needs the directory of the tables.
        start("raftify.format.max-level=1");
        deploy(first, Tills.First.class, "capped");
        Path tables = directory.resolve(first).resolve("tables");
        FileSystemUtils.deleteRecursively(tables);
        Files.createFile(tables);

        till(leader).pay("above the limit", 100, null);

        await().atMost(DEADLINE).untilAsserted(() -> assertThat(output).contains("it cannot copy the state ("));
        assertThat(output).contains("it cannot copy the state (java.nio.file.FileAlreadyExistsException: " + tables);
        Files.delete(tables);
        await().atMost(DEADLINE).ignoreExceptions().until(() -> queries(first).localTotal() == 100);
    }

    @Test
    void rollbackWorksAfterANewCommandWasUsed() {
        start();
        List.of(first, second, leader).forEach(id -> deploy(id, Tills.Second.class, "full"));
        members.bean(first, Tills.NotedBook.class).tip(5);

        List.of(leader, second, first).forEach(id -> deploy(id, Tills.First.class, "full"));

        members.ids().forEach(id -> assertThat(queries(id).total()).isEqualTo(5));
    }

    @Test
    void noMemberAdvisesToContinueARollbackThatHasParked() {
        start();
        List.of(first, second, leader).forEach(id -> deploy(id, Tills.Second.class, "full"));
        till(first).pay("noted", 7, "thanks");
        assertThat(queries(first).total()).isEqualTo(7);
        members.stop(first);

        members.runs(first, Tills.First.class).start(first);

        for (String id : members.ids()) {
            await().atMost(DEADLINE)
                    .untilAsserted(() -> assertThat(node(id).deployment().waitingFor())
                            .contains("waits for " + first, "is parked", "Deploy the deciding build"));
        }
        deploy(first, Tills.Second.class, "full");
        await().atMost(DEADLINE).until(() -> node(second).deployment().waitingFor() == null);
    }

    @Test
    void largeHeapIsReadOnTheLeaderUnlessTheQueryCannotBeSent() {
        start();
        queries(leader).fill(0, 300_000);
        deploy(first, Tills.First.class, "capped");

        payEverywhere("full");
        deploy(second, Tills.First.class, "capped");
        payEverywhere("capped");
    }

    @Test
    void allRowsAreCopiedIfTheChangesAreNoLongerKnown(CapturedOutput output) {
        start();
        queries(leader).fill(5_000, 0);
        assertTotalEverywhere();
        members.stop(first);
        pay(leader, 100, 100);
        deploy(second, Tills.First.class, "full");
        deploy(leader, Tills.First.class, "full");

        deploy(first, Tills.Second.class, "capped");

        assertTotalEverywhere();
        assertThat(output).contains("Copying all 5001 entries");
        deploy(second, Tills.Second.class, "capped");
        till(first).pay("payment 1", 100, null);
        payEverywhere("capped");
    }

    @Test
    void standbyWritesSnapshotsAndStartsFromThem() throws Exception {
        start("raftify.snapshot.shutdown-timeout=0", "raftify.snapshot.entries=20");
        deploy(first, Tills.First.class, "capped");
        pay(leader, 100, 100);
        long differed = members.status(leader).appliedIndex();

        await().atMost(DEADLINE).pollInterval(Duration.ofMillis(1)).until(() -> {
            till(leader).pay("payment " + ++payments, 100, null);
            total += 100;
            return members.status(first).firstIndex() > differed;
        });
        deploy(first, Tills.First.class, "full");

        assertTotalEverywhere();
    }

    @Test
    void minorityBuildThatIsElectedHandsBack() {
        start();
        deploy(first, Tills.First.class, "capped");
        members.stop(second);
        // Only the standby has this entry, so only it can be elected.
        pay(leader, 100, 100);
        members.stop(leader);
        members.start(second);

        pay(first, 100, 100);

        assertThat(members.leader()).isEqualTo(second);
    }

    @Test
    void allMembersSurviveACrashJustAfterTheSwitch() {
        start("raftify.snapshot.shutdown-timeout=0");
        deploy(first, Tills.First.class, "capped");
        payEverywhere("full");
        deploy(second, Tills.First.class, "capped");
        pay(first, 100, Tills.LIMIT);

        members.close();
        members.startOnly(first, second);

        payEverywhere("capped");
    }

    @Test
    void standbysWaitForTheLostLeaderUntilAnOperatorChoosesAState() throws Exception {
        start();
        deploy(first, Tills.First.class, "rejecting");
        pay(leader, 1, 1);
        members.stop(first);
        pay(leader, 100, 100);
        pay(leader, 1, 1);
        members.stop(second);
        members.stop(leader);
        for (String evidence : List.of("snapshots", "replay")) {
            FileSystemUtils.deleteRecursively(directory.resolve(second).resolve(evidence));
        }
        members.with(second, List.of("rule=rejecting"));
        members.startOnly(first, second);

        for (String id : members.ids()) {
            await().atMost(DEADLINE).until(() -> members.status(id).parked() != null);
            assertThatExceptionOfType(ReadUnavailableException.class)
                    .isThrownBy(queries(id)::localTotal)
                    .withMessageContaining("raftify trust");
        }
        // The request also reports that one member does not answer.
        node(first).trust(DEADLINE).handle((done, unreachable) -> true).get();

        await().atMost(DEADLINE).until(() -> members.status(second).parked() == null);
        total = 2;
        pay(second, 1, 1);
    }

    @Test
    void memberThatCannotReadItsSnapshotCopiesFromALeaderOfItsOwnBuild() {
        start();
        List.of(first, second, leader).forEach(id -> deploy(id, Tills.Second.class, "full"));
        till(first).pay("noted", 7, "thanks");
        assertThat(queries(first).total()).isEqualTo(7);
        total = 7;
        members.close();
        members.runs(first, Tills.First.class);
        for (String id : List.of(second, leader)) {
            members.runs(id, Tills.First.class).with(id, List.of("raftify.state.discard=Payment.note"));
        }
        members.startOnly(second, leader);

        deploy(first, Tills.First.class, "full");

        pay(first, 1, 1);
        deploy(first, Tills.First.class, "full");
        assertTotalEverywhere();
    }

    private void start(String... properties) {
        members = new Members(3, directory, Tills.First.class, properties).start();
        leader = members.leader();
        first = members.others(leader).get(0);
        second = members.others(leader).get(1);
    }

    private void deploy(String id, Class<?> version, String rule) {
        members.stop(id);
        members.runs(id, version).with(id, List.of("rule=" + rule));
        members.start(id);
        await().atMost(DEADLINE)
                .untilAsserted(() -> assertThat(Readiness.of(members.status(id)).ready())
                        .as("%s %s", members.status(id), node(id).deployment())
                        .isTrue());
    }

    private void payEverywhere(String rule) {
        for (String id : members.ids()) {
            if (rule.equals("rejecting")) {
                assertThatExceptionOfType(IllegalArgumentException.class).isThrownBy(() -> pay(id, 100, 0));
            } else {
                pay(id, 100, rule.equals("capped") ? Tills.LIMIT : 100);
            }
            pay(id, 1, 1);
        }
    }

    private void pay(String id, long amount, long booked) {
        till(id).pay("payment " + ++payments, amount, null);
        total += booked;
        assertTotalEverywhere();
    }

    private void assertTotalEverywhere() {
        for (String id : members.ids()) {
            assertThat(queries(id).total()).as(id).isEqualTo(total);
            LongStream.Builder amounts = LongStream.builder();
            queries(id).visit(amounts);
            assertThat(amounts.build().sum()).as(id).isEqualTo(total);
        }
    }

    private RaftNode node(String id) {
        return members.bean(id, RaftNode.class);
    }

    private Tills.Till till(String id) {
        return members.bean(id, Tills.Till.class);
    }

    private Tills.Queries queries(String id) {
        return members.bean(id, Tills.Queries.class);
    }

    private List<Object> events(String id) {
        return members.bean(id, Tills.Events.class).received;
    }
}
