package io.raftify.autoconfigure;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.ClusterChange;
import io.raftify.node.CommittedCommand;
import io.raftify.node.NoLeaderException;
import io.raftify.node.ReadUnavailableException;
import io.raftify.node.StateAgreement;
import io.raftify.node.StateMachine;
import io.raftify.seam.InternalNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.util.FileSystemUtils;

/** Real members, while a command is edited without a new version. What a caller was told must stay true. */
@NullMarked
@Tag("slow")
class EditedCommandTests {

    private static final Duration DEADLINE = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    /** How the second version treats a payment above 50. */
    @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
    enum Edit {
        THROWS(Edited.class, "rule=throws"),
        IGNORES_SILENTLY(Edited.class, "rule=ignores"),
        TAKES_A_FEE(Edited.class, "rule=fee"),
        THROWS_AND_HAS_ANOTHER_TYPE(Retyped.class),
        SETTING_THROWS(Original.class, "rule=throws"),
        SETTING_TAKES_A_FEE(Original.class, "rule=fee"),
        /** The result does not show the fee. */
        HIDDEN_FEE(Original.class, "rule=hidden");

        final Class<?> application;
        final List<String> properties;

        Edit(Class<?> application, String... properties) {
            this.application = application;
            this.properties = List.of(properties);
        }
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.MATCH_NONE,
            names = {"SETTING_.*", "HIDDEN_FEE"})
    void twoEditedMembersDoNotOverruleTheLeaderThatAnswered(Edit edit) {
        try (Members members = start()) {
            String leader = payWhileBothFollowersAreEdited(members, edit);

            assertTotalEverywhere(members, 110);
            assertThat(ledger(members, leader).pay(1)).isEqualTo(111);

            deploy(members, leader, edit);
            assertTotalEverywhere(members, 111);
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = "SETTING_.*")
    void twoMembersWithAnotherSettingCopyFromTheLeaderThatAnswered(Edit edit) {
        try (Members members = start()) {
            String leader = payWhileBothFollowersAreEdited(members, edit);

            for (String id : members.ids()) {
                await().atMost(DEADLINE)
                        .ignoreException(ReadUnavailableException.class)
                        .until(() -> ledger(members, id).total() == 110);
            }
            for (String follower : members.others(leader)) {
                await().atMost(DEADLINE).until(() -> warning(members, follower, "statesDiffer") != null);
            }
            assertTotalEverywhere(members, 110);
            assertThat(warning(members, leader, "commandsDisabled")).isNull();

            deploy(members, leader, edit);
            assertThat(ledger(members, leader).pay(1)).isEqualTo(111);
            assertTotalEverywhere(members, 111);
        }
    }

    @Test
    void memberThatDiffersFromTheLeaderNeitherAnswersNorDecidesWhileTheThirdIsDown() {
        try (Members members = start("raftify.read.timeout=2s", "raftify.proposal.timeout=12s")) {
            String leader = members.leader();
            String edited = members.others(leader).get(0);
            String third = members.others(leader).get(1);
            payWithoutTheSecondFollower(members, leader, Edit.HIDDEN_FEE);
            await().atMost(DEADLINE)
                    .until(() ->
                            members.bean(edited, StateMachine.class).agreement().kind()
                                    == StateAgreement.Kind.UNDECIDED);

            assertThatExceptionOfType(ReadUnavailableException.class).isThrownBy(ledger(members, edited)::total);
            assertThat(ledger(members, leader).total()).isEqualTo(110);

            assertThatThrownBy(node(members, leader).change(ClusterChange.lead(edited), DEADLINE)::get)
                    .hasMessageContaining(edited + " has another state than the leader");
            assertThat(members.leader()).isEqualTo(leader);
            assertThat(warning(members, leader, "statesDiffer")).contains("Start the missing voters");

            members.start(third);
            await().atMost(DEADLINE)
                    .untilAsserted(() -> assertThat(warning(members, edited, "statesDiffer"))
                            .contains("replaced its state by a copy"));
            assertThat(ledger(members, third).pay(1)).isEqualTo(111);
            await().atMost(DEADLINE).until(() -> warning(members, leader, "statesDiffer") == null);
            assertTotalEverywhere(members, 111);
        }
    }

    /** When the member that differs writes its snapshot. */
    enum Snapshot {
        BEFORE_THE_COMPARISON,
        BEFORE_A_RESTART,
        AS_THE_LEADER
    }

    @ParameterizedTest
    @EnumSource
    void copyOfADisputedStateDoesNotOverruleTheLeaderThatAnswered(Snapshot when) throws Exception {
        try (Members members = start()) {
            String leader = members.leader();
            String edited = members.others(leader).get(0);
            String third = members.others(leader).get(1);
            payWithoutTheSecondFollower(members, leader, Edit.SETTING_TAKES_A_FEE);
            long paid = members.status(leader).appliedIndex();
            if (when != Snapshot.AS_THE_LEADER) {
                // Usually before the members have compared their digests.
                snapshot(members, edited, paid);
            }
            if (when == Snapshot.BEFORE_A_RESTART) {
                members.stop(edited);
                members.start(edited);
            }
            node(members, leader).change(ClusterChange.lead(edited), DEADLINE).get();
            if (when == Snapshot.AS_THE_LEADER) {
                snapshot(members, edited, paid);
            }

            members.start(third);

            assertTotalEverywhere(members, 110);
            assertThat(warning(members, leader, "statesDiffer")).isNull();
        }
    }

    /** A member writes no snapshot while its state is in doubt, so this may take several attempts. */
    private static void snapshot(Members members, String id, long through) {
        await().atMost(DEADLINE)
                .pollInterval(Duration.ofMillis(10))
                .ignoreException(CompletionException.class)
                .until(() -> members.status(id).appliedIndex() >= through
                        && node(members, id).snapshot().join() >= through);
    }

    /** Returns the leader, which has acknowledged a total of 110. */
    private static String payWhileBothFollowersAreEdited(Members members, Edit edit) {
        String leader = members.leader();
        String second = members.others(leader).get(1);
        payWithoutTheSecondFollower(members, leader, edit);
        startAs(members, second, edit);
        return leader;
    }

    private static void payWithoutTheSecondFollower(Members members, String leader, Edit editOfTheFirst) {
        List<String> followers = members.others(leader);
        assertThat(ledger(members, leader).pay(10)).isEqualTo(10);
        deploy(members, followers.get(0), editOfTheFirst);
        members.stop(followers.get(1));

        assertThat(ledger(members, leader).pay(100)).isEqualTo(110);
    }

    @Test
    void queryOnAnEditedMemberNeverMissesAnAcknowledgedPayment() {
        try (Members members = start()) {
            String leader = members.leader();
            String edited = members.follower();
            ledger(members, leader).pay(10);
            deploy(members, edited, Edit.THROWS);
            ledger(members, leader).pay(10);
            assertThat(ledger(members, edited).total()).isEqualTo(20);

            ledger(members, leader).pay(100);

            assertThat(ledger(members, edited).total()).isEqualTo(120);
        }
    }

    @Test
    void editedMajorityWaitsForTheOnlyMemberWithTheDecidingState() throws IOException {
        try (Members members = start("raftify.proposal.timeout=6s")) {
            String decider = loseTheDecider(members, 100);
            String leader = awaitUnverifiedLeader(members);

            assertThatExceptionOfType(NoLeaderException.class)
                    .isThrownBy(() -> ledger(members, leader).pay(1))
                    .withMessageContaining("Start a voter with that build");
            assertThat(warning(members, leader, "leaderUnverified")).contains("Start a voter with that build");

            startAs(members, decider, Edit.THROWS);

            catchUp(members, decider);
            assertTotalEverywhere(members, 110);
            assertThat(ledger(members, leader).pay(1)).isEqualTo(111);
        }
    }

    @Test
    void editedMajorityContinuesWhenTheDecidingStateMatches() throws IOException {
        try (Members members = start()) {
            String decider = loseTheDecider(members, 20);

            startAs(members, decider, Edit.THROWS);

            assertThat(ledger(members, members.leader()).pay(1)).isEqualTo(31);
            assertTotalEverywhere(members, 31);
        }
    }

    @Test
    void operatorCanAcceptAnUnverifiedState() throws Exception {
        try (Members members = start()) {
            // The second version rejects this payment, so no seal can confirm its state.
            loseTheDecider(members, 100);
            String leader = awaitUnverifiedLeader(members);

            // The request also reports that one member does not answer.
            node(members, leader)
                    .trust(DEADLINE)
                    .handle((done, unreachable) -> true)
                    .get();

            assertThat(ledger(members, leader).pay(1)).isEqualTo(11);
            assertTotalEverywhere(members, 11);
        }
    }

    @Test
    void membersThatAllReplayWithoutARecordContinueIfTheyMatchTheLastSeal() throws IOException {
        try (Members members = start("raftify.snapshot.shutdown-timeout=0")) {
            String leader = members.leader();
            ledger(members, leader).pay(10);
            List<CommittedCommand> commands = node(members, leader).commands(1, 100);
            long sealed = commands.get(commands.size() - 1).index() + 2;
            List<String> ids = members.ids();
            await().alias("a mark and its seal follow the payment")
                    .atMost(DEADLINE)
                    .during(Duration.ofSeconds(1))
                    .until(() -> ids.stream().allMatch(id -> members.status(id).commitIndex() >= sealed));
            members.close();
            for (String id : ids) {
                FileSystemUtils.deleteRecursively(directory.resolve(id).resolve("replay"));
                members.runs(id, Edited.class);
            }

            members.start();

            assertThat(ledger(members, "n1").pay(1)).isEqualTo(11);
            assertTotalEverywhere(members, 11);
        }
    }

    @Test
    void editThatChangesNoResultIsRolledOutAndBackWithoutAFailedCall() throws Exception {
        try (Members members = start()) {
            long total = 0;
            for (Class<?> version : List.of(Edited.class, Original.class)) {
                String first = members.leader();
                List<String> order = List.of(
                        members.others(first).get(0), members.others(first).get(1), first);
                for (String id : order) {
                    List<String> others = members.others(id);
                    AtomicBoolean replaced = new AtomicBoolean();
                    AtomicReference<Long> expected = new AtomicReference<>(total);
                    CompletableFuture<Void> calls = CompletableFuture.runAsync(
                            () -> {
                                do {
                                    long next = expected.updateAndGet(before -> before + 1);
                                    assertThat(ledger(members, others.get(0)).pay(1))
                                            .isEqualTo(next);
                                    assertThat(ledger(members, others.get(1)).total())
                                            .isEqualTo(next);
                                } while (!replaced.get());
                            },
                            task -> new Thread(task).start());
                    members.stop(id);
                    members.runs(id, version).start(id);
                    catchUp(members, id);
                    if (id.equals(order.get(1))) {
                        await().alias("the new majority takes over")
                                .atMost(DEADLINE)
                                .until(() -> !members.leader().equals(first));
                    }
                    replaced.set(true);
                    calls.get();
                    total = expected.get();
                }
                assertTotalEverywhere(members, total);
            }
        }
    }

    @Test
    void majorityServesAloneAfterAFinishedDeploymentWithoutShutdownSnapshots() {
        try (Members members = start("raftify.snapshot.shutdown-timeout=0")) {
            String first = members.leader();
            List<String> followers = members.others(first);
            deploy(members, followers.get(0), Edit.THROWS);
            members.stop(followers.get(1));
            ledger(members, first).pay(10);
            long paid = members.status(first).appliedIndex();
            startAs(members, followers.get(1), Edit.THROWS);
            deploy(members, first, Edit.THROWS);
            ledger(members, first).pay(1);
            await().atMost(DEADLINE)
                    .until(() ->
                            followers.stream().allMatch(id -> members.status(id).snapshotIndex() >= paid));
            members.close();

            members.startOnly(followers.toArray(String[]::new));

            assertThat(ledger(members, followers.get(0)).pay(1)).isEqualTo(12);
        }
    }

    @Test
    void divergedMemberThatIsElectedHandsOver() {
        try (Members members = start(Members.NO_COPIES)) {
            String leader = members.leader();
            List<String> followers = members.others(leader);
            String edited = followers.get(0);
            deploy(members, edited, Edit.SETTING_THROWS);
            members.stop(followers.get(1));
            // Only the edited follower has this entry, so only it can be elected.
            ledger(members, leader).pay(100);
            await().atMost(DEADLINE).until(() -> warning(members, edited, "diverged") != null);
            members.stop(leader);

            members.start(followers.get(1));

            // A parked member stands for election only after several timeouts.
            members.awaitReady(followers.get(1));
            assertThat(ledger(members, followers.get(1)).pay(1)).isEqualTo(101);
        }
    }

    /** Such a leader counts as parked, so {@link Members#leader} does not find it. */
    private static String awaitUnverifiedLeader(Members members) {
        return await().atMost(DEADLINE)
                .until(
                        () -> members.ids().stream()
                                .filter(id -> warning(members, id, "leaderUnverified") != null)
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    /** Leaves two members with the second version, which have replayed a payment without any record of it. Returns the third. */
    private String loseTheDecider(Members members, long payment) throws IOException {
        String decider = members.leader();
        List<String> followers = members.others(decider);
        ledger(members, decider).pay(10);
        members.stop(followers.get(0));
        members.stop(followers.get(1));
        members.with(followers.get(1), List.of("raftify.snapshot.shutdown-timeout=0"));
        members.start(followers.get(1));
        if (!members.leader().equals(decider)) {
            node(members, followers.get(1)).handOverLeadership(DEADLINE);
        }
        await().atMost(DEADLINE).until(() -> members.status(decider).leading());
        assertThat(ledger(members, decider).pay(payment)).isEqualTo(10 + payment);
        members.stop(followers.get(1));
        members.stop(decider);
        FileSystemUtils.deleteRecursively(directory.resolve(followers.get(1)).resolve("replay"));
        for (String id : followers) {
            members.runs(id, Edit.THROWS.application).with(id, Edit.THROWS.properties);
        }
        members.startOnly(followers.toArray(String[]::new));
        return decider;
    }

    private Members start(String... properties) {
        return new Members(3, directory, Original.class, properties).start();
    }

    private static void deploy(Members members, String id, Edit edit) {
        members.stop(id);
        startAs(members, id, edit);
        catchUp(members, id);
    }

    private static void startAs(Members members, String id, Edit edit) {
        members.runs(id, edit.application).with(id, edit.properties);
        members.start(id);
    }

    private static void catchUp(Members members, String id) {
        await().atMost(DEADLINE).until(() -> members.status(id).caughtUp());
    }

    private static void assertTotalEverywhere(Members members, long total) {
        for (String id : members.ids()) {
            assertThat(ledger(members, id).total()).as(id).isEqualTo(total);
            assertThat(warning(members, id, "diverged")).isNull();
        }
    }

    private static @Nullable String warning(Members members, String id, String name) {
        return node(members, id).warnings().get(name);
    }

    private static InternalNode node(Members members, String id) {
        return members.bean(id, InternalNode.class);
    }

    private static Ledger ledger(Members members, String id) {
        return members.bean(id, Ledger.class);
    }

    interface Ledger {
        long pay(long amount);

        long total();
    }

    /** What is booked of a payment. It stands for a setting or a library, which the fingerprint of the code does not cover. */
    static long booked(String rule, long amount) {
        if (amount <= 50) {
            return amount;
        }
        return switch (rule) {
            case "throws" -> throw new IllegalArgumentException("Too much");
            case "ignores" -> 0;
            case "fee", "hidden" -> amount - 1;
            default -> amount;
        };
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Original {
        @Bean
        OriginalLedger ledger(@Value("${rule:none}") String rule) {
            return new OriginalLedger(rule);
        }
    }

    record Account(long total) {}

    /** Its setting looks like one that changes at runtime, and so does not count as another build. */
    static class OriginalLedger implements Ledger {
        private final AtomicReference<String> rule = new AtomicReference<>();

        @ReplicatedState
        private final Map<String, Account> accounts = new HashMap<>();

        OriginalLedger(String rule) {
            this.rule.set(rule);
        }

        @Override
        @ReplicatedCommand("ledger.pay")
        public long pay(long amount) {
            String current = requireNonNull(rule.get());
            long before = total();
            accounts.put("shop", new Account(before + booked(current, amount)));
            return current.equals("hidden") ? before + amount : total();
        }

        @Override
        @ReplicatedQuery
        public long total() {
            return accounts.getOrDefault("shop", new Account(0)).total();
        }
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Edited {
        @Bean
        EditedLedger ledger(@Value("${rule:none}") String rule) {
            return new EditedLedger(rule);
        }
    }

    static class EditedLedger implements Ledger {
        private final String rule;

        @ReplicatedState
        private final Map<String, Account> accounts = new HashMap<>();

        EditedLedger(String rule) {
            this.rule = rule;
        }

        @Override
        @ReplicatedCommand("ledger.pay")
        public long pay(long amount) {
            long before = total();
            accounts.put("shop", new Account(before + booked(rule, amount)));
            return rule.equals("ignores") ? before + amount : total();
        }

        @Override
        @ReplicatedQuery
        public long total() {
            return accounts.getOrDefault("shop", new Account(0)).total();
        }
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Retyped {
        @Bean
        RetypedLedger ledger() {
            return new RetypedLedger();
        }
    }

    record NamedAccount(long total, @Nullable String owner) {}

    static class RetypedLedger implements Ledger {
        @ReplicatedState
        private final Map<String, NamedAccount> accounts = new HashMap<>();

        @Override
        @ReplicatedCommand("ledger.pay")
        public long pay(long amount) {
            accounts.put("shop", new NamedAccount(total() + booked("throws", amount), null));
            return total();
        }

        @Override
        @ReplicatedQuery
        public long total() {
            return accounts.getOrDefault("shop", new NamedAccount(0, null)).total();
        }
    }
}
