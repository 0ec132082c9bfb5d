package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.raftify.actuate.RaftHealthIndicator;
import io.raftify.annotation.CommandContext;
import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReadConsistency;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.ClusterChange;
import io.raftify.node.RaftException;
import io.raftify.replication.StoredMap;
import io.raftify.replication.UnsupportedCommandException;
import io.raftify.seam.InternalNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.annotation.Bean;

/** Real members, whose command is not deterministic. The leader's answer stays true, and only that command is rejected. */
@NullMarked
@Tag("slow")
class NonDeterministicCommandTests {

    private static final ConditionFactory PATIENTLY = await().atMost(Duration.ofSeconds(60));

    @TempDir
    Path directory;

    @Test
    void commandStaysDisabledThroughRestartsUntilEveryMemberHasTheFix() {
        try (Members members = new Members(3, directory, Faulty.class).start()) {
            till(members, members.follower()).pay("first");

            String receipt = till(members, members.follower()).issue("first", null);

            awaitAllServe(members, Map.of("first", receipt));
            assertDisabled(members, "till.issue");
            assertThat(node(members, members.leader()).warnings()).doesNotContainKey("statesDiffer");
            assertThat(node(members, members.follower()).warnings().get("statesDiffer"))
                    .contains("replaced its state by a copy", "till.receipts");

            members.close();
            members.start();

            awaitAllServe(members, Map.of("first", receipt));
            assertDisabled(members, "till.issue");

            for (String id : members.ids()) {
                assertDisabled(members, "till.issue");
                members.stop(id);
                members.runs(id, Fixed.class).start(id);
            }

            awaitNoneDisabled(members);
            String second = till(members, "n1").issue("second", null);
            awaitAllServe(members, Map.of("first", receipt, "second", second));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"till.issue", "till.stamp"})
    void followerNeverAnswersWithItsOwnRandomValue(String command) {
        try (Members members = new Members(3, directory, Faulty.class).start()) {
            String leader = members.leader();
            List<String> followers = members.others(leader);

            call(till(members, followers.get(0)), command);

            Map<String, String> answered = till(members, leader).currentReceipts();
            assertNoneContradicts(members, followers, answered);
            awaitAllServe(members, answered);
            assertDisabled(members, command);
        }
    }

    @Test
    void followerNeverAnswersWithARandomValueOfARareBranch() {
        try (Members members = new Members(3, directory, Faulty.class).start()) {
            String leader = members.leader();
            for (int round = 0; round < 20; round++) {
                till(members, leader).draw("order " + round, false);
                for (String id : members.ids()) {
                    assertThat(till(members, id).currentReceipts()).hasSize(round + 1);
                }
            }

            till(members, leader).draw("winner", true);

            Map<String, String> answered = till(members, leader).currentReceipts();
            assertNoneContradicts(members, members.others(leader), answered);
            awaitAllServe(members, answered);
        }
    }

    @Test
    void commandWhoseClockReachesNoStateFailsNoQuery() {
        try (Members members = new Members(3, directory, Faulty.class).start()) {
            for (int round = 0; round < 20; round++) {
                for (String id : members.ids()) {
                    till(members, id).time("order " + round);
                    assertThat(till(members, id).currentReceipts()).hasSize(round + 1);
                }
            }
        }
    }

    @Test
    void otherCommandsOnTheSameFieldKeepRunningThroughTwoMistakes() {
        try (Members members = new Members(3, directory, Faulty.class).start()) {
            Till leaders = till(members, members.leader());
            AtomicBoolean done = new AtomicBoolean();
            AtomicInteger paid = new AtomicInteger();
            CompletableFuture<Void> payments = CompletableFuture.runAsync(
                    () -> {
                        while (!done.get()) {
                            assertThat(leaders.pay("order-" + paid.get())).isEqualTo(paid.get() + 1);
                            paid.incrementAndGet();
                        }
                    },
                    task -> new Thread(task).start());
            try {
                PATIENTLY.until(() -> paid.get() > 10);
                leaders.stamp("stamped");
                String stamp = Objects.requireNonNull(leaders.receipts().get("stamped"));
                awaitAllServe(members, Map.of("stamped", stamp));
                assertDisabled(members, "till.stamp");

                String receipt = leaders.issue("issued", null);

                awaitAllServe(members, Map.of("stamped", stamp, "issued", receipt));
                assertDisabled(members, "till.issue", "till.stamp");
            } finally {
                done.set(true);
                payments.join();
            }
            for (String id : members.ids()) {
                assertThat(till(members, id).pay("last on " + id)).isEqualTo(paid.incrementAndGet());
            }
        }
    }

    @Test
    void oneMemberThatDiffersCopiesEvenIfItLeadsAndNothingIsDisabled() {
        try (Members members = new Members(3, directory, Faulty.class).start()) {
            String leader = members.leader();
            String follower = members.follower();

            till(members, leader).favor(follower);

            awaitCopy(members, follower);
            awaitAllServe(members, Map.of(follower, "false"));

            till(members, leader).favor(leader);

            awaitCopy(members, leader);
            awaitAllServe(members, Map.of(follower, "false", leader, "false"));
            for (String id : members.ids()) {
                assertThat(node(members, id).warnings()).doesNotContainKey("commandsDisabled");
            }
        }
    }

    @Test
    void operatorEnablesADisabledCommand() {
        try (Members members = new Members(3, directory, Faulty.class).start()) {
            String leader = members.leader();
            List<String> followers = members.others(leader);
            till(members, leader).stamp("stamped");
            awaitAllServe(members, till(members, leader).currentReceipts());
            assertDisabled(members, "till.stamp");

            assertThat(node(members, followers.get(1)).enableCommands()).isTrue();

            awaitNoneDisabled(members);
            assertThat(node(members, leader).enableCommands()).isFalse();
            members.close();
            members.start();
            awaitNoneDisabled(members);
        }
    }

    @Test
    void memberThatHasCopiedDecidesTheNextMistakeWhenItLeads() {
        try (Members members = new Members(3, directory, Faulty.class).start()) {
            String first = members.leader();
            String second = members.follower();
            String receipt = till(members, first).issue("issued", null);
            awaitCopy(members, second);
            assertDisabled(members, "till.issue");
            members.stop(first);
            members.start(first);
            lead(members, second);

            awaitAllServe(members, Map.of("issued", receipt));

            till(members, members.leader()).stamp("stamped");

            String stamp = Objects.requireNonNull(
                    till(members, members.leader()).receipts().get("stamped"));
            awaitAllServe(members, Map.of("issued", receipt, "stamped", stamp));
            assertDisabled(members, "till.issue", "till.stamp");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void newLeaderDoesNotOverruleWhatItsPredecessorAnswered(boolean byOperator) {
        try (Members members = new Members(3, directory, Faulty.class).start()) {
            String first = members.leader();
            String absent = members.others(first).get(0);
            String second = members.others(first).get(1);
            members.stop(absent);
            // Routine comparisons are some time apart, so these payments keep the next one from coming at once.
            for (int order = 0; order < 20; order++) {
                till(members, first).pay("order " + order);
            }
            till(members, first).stamp("stamped");
            Map<String, String> answered = till(members, first).receipts();

            if (byOperator) {
                node(members, first)
                        .change(ClusterChange.lead(second), Duration.ofSeconds(30))
                        .join();
            } else {
                assertThat(node(members, first).handOverLeadership(Duration.ofSeconds(30)))
                        .isTrue();
            }

            assertNoneContradicts(members, members.ids(), answered);

            members.start(absent);

            assertNoneContradicts(members, members.ids(), answered);
            awaitAllServe(members, answered);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"till.issue", "till.stamp"})
    void answerOfAMistakeRightAfterTheSwitchSurvivesTheRollback(String command) {
        try (Members members = new Members(3, directory, Fixed.class).start()) {
            till(members, members.leader()).pay("first");
            String last = members.leader();
            List<String> replaced = members.others(last);
            for (String id : replaced) {
                members.stop(id);
                // The new build gets another result, and so takes over with a copy of the state.
                till(members, last).issue("before " + id, null);
                deploy(members, id, Faulty.class);
            }
            PATIENTLY.until(() -> !members.leader().equals(last));
            String leader = members.leader();
            Till till = till(members, leader);

            call(till, command);

            Map<String, String> answered = till.receipts();
            // Only two members run this build, and two states are too few to blame a clock reading.
            if (command.equals("till.issue")) {
                assertDisabled(members, command);
            }
            awaitAllServe(members, answered);

            deploy(members, leader, Fixed.class);
            replaced.stream().filter(id -> !id.equals(leader)).forEach(id -> deploy(members, id, Fixed.class));

            awaitNoneDisabled(members);
            assertThat(till(members, last).pay("second")).isEqualTo(2);
            awaitAllServe(members, answered);
        }
    }

    @Test
    void answerStaysTrueWhenTheMemberThatGaveItGetsTheFix() {
        try (Members members = new Members(3, directory, Faulty.class).start()) {
            String first = members.leader();
            String absent = members.follower();
            members.stop(absent);
            String second = members.others(first).stream()
                    .filter(id -> !id.equals(absent))
                    .findFirst()
                    .orElseThrow();
            String receipt = till(members, first).issue("order", null);
            PATIENTLY.until(() -> node(members, second).warnings().containsKey("statesDiffer"));

            deploy(members, first, Fixed.class);

            assertNoneContradicts(members, List.of(first, second), Map.of("order", receipt));
            members.runs(absent, Fixed.class).start(absent);
            awaitAllServe(members, Map.of("order", receipt));
        }
    }

    @ParameterizedTest
    @CsvSource({"till.issue, false", "till.issue, true", "till.stamp, true"})
    void answerOutlastsARestartOfBothMembersThatDiffered(String command, boolean otherLeads) {
        try (Members members = new Members(3, directory, Faulty.class, "raftify.read.timeout=2s").start()) {
            String first = members.leader();
            String second = members.others(first).get(0);
            String absent = members.others(first).get(1);
            members.stop(absent);
            call(till(members, first), command);
            Map<String, String> answered = till(members, first).currentReceipts();
            PATIENTLY.until(() -> node(members, second).warnings().containsKey("statesDiffer"));
            members.close();

            members.startOnly(first, second);
            assertNoneContradicts(members, List.of(first, second), answered);
            lead(members, otherLeads ? second : first);
            assertNoneContradicts(members, List.of(first, second), answered);
            members.start(absent);

            assertNoneContradicts(members, members.ids(), answered);
            awaitAllServe(members, answered);
        }
    }

    private static void lead(Members members, String id) {
        PATIENTLY.ignoreExceptions().until(() -> {
            node(members, id)
                    .change(ClusterChange.lead(id), Duration.ofSeconds(5))
                    .join();
            return members.status(id).leading();
        });
    }

    private static void awaitCopy(Members members, String id) {
        PATIENTLY.untilAsserted(() ->
                assertThat(node(members, id).warnings().get("statesDiffer")).contains("replaced its state by a copy"));
    }

    private static void call(Till till, String command) {
        if (command.equals("till.issue")) {
            till.issue("order", null);
        } else {
            till.stamp("order");
        }
    }

    /** A member may decline to answer. */
    private static void assertNoneContradicts(Members members, List<String> ids, Map<String, String> answered) {
        for (String id : ids) {
            AtomicReference<Map<String, String>> seen = new AtomicReference<>(answered);
            var unused = catchThrowableOfType(
                    RaftException.class, () -> seen.set(till(members, id).currentReceipts()));
            assertThat(seen.get()).as(id).isEqualTo(answered);
        }
    }

    private static void deploy(Members members, String id, Class<?> build) {
        members.stop(id);
        members.runs(id, build).start(id);
        PATIENTLY.until(() ->
                members.bean(id, RaftHealthIndicator.class).health().getStatus().equals(Status.UP));
    }

    private static void awaitAllServe(Members members, Map<String, String> receipts) {
        for (String id : members.ids()) {
            PATIENTLY.ignoreExceptionsInstanceOf(RaftException.class).untilAsserted(() -> {
                assertThat(till(members, id).receipts()).as(id).isEqualTo(receipts);
                assertThat(members.bean(id, RaftHealthIndicator.class).health().getStatus())
                        .isEqualTo(Status.UP);
                assertThat(node(members, id).divergedPeers()).isEmpty();
            });
        }
    }

    private static void assertDisabled(Members members, String... commands) {
        for (String id : members.ids()) {
            PATIENTLY.untilAsserted(
                    () -> assertThat(node(members, id).warnings().get("commandsDisabled"))
                            .contains(List.of(commands).toString(), "till.receipts", "raftify enable"));
            Till till = till(members, id);
            Map<String, Runnable> calls = Map.of(
                    "till.issue", () -> till.issue("rejected", null),
                    "till.stamp", () -> till.stamp("rejected"));
            for (String command : commands) {
                assertThatExceptionOfType(UnsupportedCommandException.class)
                        .isThrownBy(Objects.requireNonNull(calls.get(command))::run)
                        .withMessageContaining("'" + command + "' is disabled");
            }
        }
    }

    private static void awaitNoneDisabled(Members members) {
        for (String id : members.ids()) {
            PATIENTLY.untilAsserted(
                    () -> assertThat(node(members, id).warnings()).doesNotContainKey("commandsDisabled"));
        }
    }

    private static InternalNode node(Members members, String id) {
        return members.bean(id, InternalNode.class);
    }

    private static Till till(Members members, String id) {
        return members.bean(id, Till.class);
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Faulty {
        @Bean
        Till till(@Value("${raftify.node-id}") String nodeId) {
            return new Till(nodeId);
        }
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Fixed {
        @Bean
        FixedTill till(@Value("${raftify.node-id}") String nodeId) {
            return new FixedTill(nodeId);
        }
    }

    static class Till {

        private static final String PAID = "paid ";

        @ReplicatedState
        private final StoredMap<String, String> receipts = StoredMap.create();

        @ReplicatedState
        private int payments;

        private final String nodeId;

        Till(String nodeId) {
            this.nodeId = nodeId;
        }

        @ReplicatedCommand("till.pay")
        public int pay(@IdempotencyKey String order) {
            receipts.put(PAID + order, "");
            return ++payments;
        }

        @ReplicatedCommand("till.issue")
        public String issue(String order, @Nullable CommandContext context) {
            String number = number(Objects.requireNonNull(context));
            receipts.put(order, number);
            return number;
        }

        String number(CommandContext context) {
            return UUID.randomUUID().toString();
        }

        /** Its result does not show the mistake. */
        @ReplicatedCommand("till.stamp")
        public void stamp(String order) {
            receipts.put(order, Long.toString(System.nanoTime()));
        }

        @ReplicatedCommand("till.draw")
        public void draw(String order, boolean wins) {
            receipts.put(order, wins ? UUID.randomUUID().toString() : "");
        }

        /** Only its result differs. */
        @ReplicatedCommand("till.time")
        public long time(String order) {
            receipts.put(order, "");
            return System.nanoTime();
        }

        /** Differs on one member, and the determinism check cannot see that. */
        @ReplicatedCommand("till.favor")
        public void favor(String member) {
            receipts.put(member, Boolean.toString(member.equals(nodeId)));
        }

        @ReplicatedQuery(ReadConsistency.LOCAL)
        public Map<String, String> receipts() {
            Map<String, String> issued = new TreeMap<>(receipts);
            issued.keySet().removeIf(order -> order.startsWith(PAID));
            return issued;
        }

        @ReplicatedQuery
        public Map<String, String> currentReceipts() {
            return receipts();
        }
    }

    static class FixedTill extends Till {

        FixedTill(String nodeId) {
            super(nodeId);
        }

        @Override
        String number(CommandContext context) {
            return context.uuid().toString();
        }
    }
}
