package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.ClusterChange;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.RaftException;
import io.raftify.node.RaftNode;
import io.raftify.node.ReadUnavailableException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.util.FileSystemUtils;

/**
 * Real members, when a second event happens during a deployment. No answer is taken back, and the cluster continues or names what it
 * waits for. {@link SubtleDifferenceTests} has the cases in which the difference itself is hard to see.
 */
@NullMarked
@Tag("slow")
class SecondEventTests {

    private static final Duration DEADLINE = Duration.ofSeconds(60);
    private static final ConditionFactory PATIENTLY = await().atMost(DEADLINE);

    private static final List<String> OLD = List.of();
    private static final List<String> NEW = List.of("raftify.deployment.revision=new", "fee=8");
    private static final List<String> THIRD = List.of("raftify.deployment.revision=third", "fee=15");
    private static final List<String> REORDERED =
            List.of("raftify.deployment.revision=reordered", "largest-first=true");
    private static final List<String> HARMLESS = List.of("raftify.deployment.revision=harmless");

    @TempDir
    Path directory;

    @Test
    void resolveWaitsForTheBuildThatMayHaveAnswered() {
        try (Members members = start(3)) {
            deploy(members, "n2", NEW);
            OutcomeUnknownException unknown = payWhileTheseDie(members, "n1", "n3");
            startAs(members, "n3", NEW);

            awaitWaitingForTheOldBuild(members);
            assertThatExceptionOfType(OutcomeUnknownException.class).isThrownBy(unknown::resolve);
            assertThatExceptionOfType(ReadUnavailableException.class).isThrownBy(till(members, "n3")::total);

            startAs(members, "n1", OLD);

            assertThat(answer(unknown::resolve)).isEqualTo(80L);
            assertTotalEverywhere(members, 80);
            awaitDecision(members, "n2");
            assertThat(pay(members, "n1", "second")).isEqualTo(80 + 88);
        }
    }

    @Test
    void resolveStaysTrueIfTheLostLeaderHeldItsAnswer() {
        try (Members members = start(3)) {
            deploy(members, "n2", NEW);
            leaveOneOldVoter(members);
            OutcomeUnknownException unknown = payWhileTheseDie(members, "n1");
            startAs(members, "n3", NEW);

            assertThat(answer(unknown::resolve)).isEqualTo(88L);

            startAs(members, "n1", OLD);

            assertTotalEverywhere(members, 88);
            assertThat(answer(unknown::resolve)).isEqualTo(88L);
            assertThat(pay(members, "n1", "unanswered")).isEqualTo(88);
        }
    }

    @Test
    void queryOfTheLastOldMemberSurvivesItsDisk() throws IOException {
        try (Members members = start(3)) {
            deploy(members, "n2", NEW);
            members.stop("n3");
            answer(() -> {
                till(members, "n1").book("silent", 100);
                return true;
            });
            assertThat(total(members, "n1")).isEqualTo(100);

            members.crash("n1");
            FileSystemUtils.deleteRecursively(directory.resolve("n1"));
            members.with("n1", NEW);
            members.with("n3", NEW);
            members.startOnly("n1", "n3");

            // The outcome depends on whether n2 has copied the state in time.
            PATIENTLY.ignoreException(ReadUnavailableException.class).until(() -> {
                if (!waitsForTheOldBuild(members, "n2")) {
                    assertThat(till(members, "n2").total()).isEqualTo(100);
                }
                return true;
            });
            if (waitsForTheOldBuild(members, "n2")) {
                deploy(members, "n1", OLD);
            }
            assertTotalEverywhere(members, 100);
            awaitDecision(members, "n2");
            assertThat(pay(members, "n3", "next")).isEqualTo(100 + 88);
        }
    }

    @Test
    void harmlessEditSurvivesTheLossOfTheLastOldMember() {
        try (Members members = start(3)) {
            deploy(members, "n2", HARMLESS);
            leaveOneOldVoter(members);
            assertThat(pay(members, "n1", "first")).isEqualTo(80);

            members.crash("n1");
            startAs(members, "n3", HARMLESS);

            assertThat(pay(members, "n3", "second")).isEqualTo(160);
            assertThat(pay(members, "n2", "first")).isEqualTo(80);
            assertTotalEverywhere(members, 160);
        }
    }

    @Test
    void formerLeaderContinuesWithAHarmlessEditAfterAllHaveCrashed() {
        try (Members members = start(3)) {
            assertThat(pay(members, "n1", "first")).isEqualTo(80);
            String leader = members.leader();
            List<String> followers = members.others(leader);
            followers.forEach(members::crash);
            members.crash(leader);

            members.with(leader, HARMLESS);
            members.with(followers.get(0), HARMLESS);
            members.startOnly(leader, followers.get(0));

            assertThat(pay(members, followers.get(0), "second")).isEqualTo(160);
            assertThat(pay(members, leader, "first")).isEqualTo(80);
            assertTotalEverywhere(members, 160);
        }
    }

    @Test
    void reorderedResultIsNotTakenOverAfterAllHaveCrashed() {
        try (Members members = start(3)) {
            String leader = members.leader();
            List<String> followers = members.others(leader);
            members.stop(followers.get(1));
            // The members crash before the idle leader notes this result in the log.
            List<Long> shares = till(members, leader).split("first", 100);
            members.crash(leader);
            members.crash(followers.get(0));

            members.with(leader, REORDERED);
            members.with(followers.get(0), REORDERED);
            members.startOnly(leader, followers.get(0));
            awaitWaitingForTheOldBuild(members);

            members.start(followers.get(1));
            assertThat(answer(() -> till(members, leader).split("first", 100))).isEqualTo(shares);
        }
    }

    @Test
    void replacedBuildDoesNotDecideAgainWhenAThirdRollsOut() {
        try (Members members = start(3)) {
            deploy(members, "n2", NEW);
            deploy(members, "n3", NEW);
            awaitDecision(members, "n2");
            assertThat(pay(members, "n1", "first")).isEqualTo(88);

            deploy(members, "n2", THIRD);

            assertThat(pay(members, "n1", "second")).isEqualTo(2 * 88);

            members.stop("n3");

            awaitDecision(members, "n2");
            assertThat(pay(members, "n1", "third")).isEqualTo(2 * 88 + 95);
            assertThat(pay(members, "n2", "second")).isEqualTo(2 * 88);
            assertTotalEverywhere(members, 2 * 88 + 95);
        }
    }

    @Test
    void canaryDoesNotDecideAfterAllHaveStopped() {
        try (Members members = start(3)) {
            deploy(members, "n2", NEW);
            // Only the canary can be elected beside n3, because n3 misses this payment.
            members.stop("n3");
            assertThat(pay(members, "n1", "first")).isEqualTo(80);
            members.close();

            members.startOnly("n2", "n3");

            assertThat(pay(members, "n2", "second")).isEqualTo(160);

            deploy(members, "n2", OLD);

            assertThat(pay(members, "n2", "third")).isEqualTo(240);
            assertTotalEverywhere(members, 240);
        }
    }

    @Test
    void removalOfTheLastOldVoterLeavesItsStateBehind() throws Exception {
        try (Members members = start(2)) {
            deploy(members, "n2", NEW);
            assertThat(pay(members, "n1", "first")).isEqualTo(80);

            node(members, "n2").change(ClusterChange.remove("n1"), DEADLINE).get();
            members.stop("n1");

            assertThat(total(members, "n2")).isEqualTo(80);
            assertThat(pay(members, "n2", "first")).isEqualTo(80);
            assertThat(pay(members, "n2", "second")).isEqualTo(80 + 88);
        }
    }

    @Test
    void transferToACanaryIsRefusedWithoutAnElection() throws Exception {
        // The default of Members keeps a slow machine from causing an election.
        try (Members members = new Members(3, directory, Shop.class).start()) {
            String canary = members.follower();
            assertThat(pay(members, canary, "first")).isEqualTo(80);
            deploy(members, canary, NEW);
            String leader = members.leader();
            long term = members.status(leader).term();

            assertThatThrownBy(node(members, canary).change(ClusterChange.lead(canary), DEADLINE)::get)
                    .hasMessageContainingAll(canary, "cannot lead while build", "choose another member");

            assertThat(pay(members, canary, "second")).isEqualTo(160);
            assertThat(members.status(leader).term()).isEqualTo(term);

            String peer = members.others(canary).stream()
                    .filter(id -> !id.equals(leader))
                    .findFirst()
                    .orElseThrow();
            node(members, canary).change(ClusterChange.lead(peer), DEADLINE).get();

            assertThat(pay(members, canary, "third")).isEqualTo(240);
            assertThat(members.leader()).isEqualTo(peer);
        }
    }

    /** Starts the old build, and lets it decide a command that books nothing. */
    private Members start(int size) {
        Members members = new Members(
                        size,
                        directory,
                        Shop.class,
                        Members.NO_SHUTDOWN_SNAPSHOT,
                        "raftify.election.timeout=1s",
                        "raftify.proposal.timeout=5s",
                        "raftify.read.timeout=2s")
                .start();
        answer(() -> till(members, "n1").pay("opening", 0));
        return members;
    }

    /** Stops n3 beside the canary n2. Returns once n1 knows that it is alone, and has had a command sealed since. */
    private static void leaveOneOldVoter(Members members) {
        members.stop("n3");
        PATIENTLY.until(() -> members.status("n1").peers().stream()
                .noneMatch(peer -> peer.nodeId().equals("n3") && peer.connected()));
        answer(() -> till(members, "n1").pay("alone", 0));
        assertThat(total(members, "n2")).isZero();
    }

    /** Pays through n2. The payment is committed, but each of those members dies when it applies it. */
    private static OutcomeUnknownException payWhileTheseDie(Members members, String... ids) {
        assertTotalEverywhere(members, 0);
        for (String id : ids) {
            members.bean(id, Fuse.class).armed.set(true);
        }
        OutcomeUnknownException unknown = assertThatExceptionOfType(OutcomeUnknownException.class)
                .isThrownBy(() -> till(members, "n2").pay("unanswered", 80))
                .actual();
        for (String id : ids) {
            PATIENTLY.until(() -> members.status(id).failure() != null);
            members.crash(id);
        }
        return unknown;
    }

    private static void deploy(Members members, String id, List<String> build) {
        members.stop(id);
        startAs(members, id, build);
        members.awaitReady(id);
    }

    private static void startAs(Members members, String id, List<String> build) {
        members.with(id, build);
        members.start(id);
    }

    private static void awaitWaitingForTheOldBuild(Members members) {
        PATIENTLY.until(() -> members.ids().stream().allMatch(id -> waitsForTheOldBuild(members, id)));
    }

    private static boolean waitsForTheOldBuild(Members members, String id) {
        return String.valueOf(node(members, id).deployment().waitingFor())
                .contains("Start a voter with that build, which loses nothing");
    }

    /** Waits until the build of that member decides. */
    private static void awaitDecision(Members members, String id) {
        PATIENTLY.untilAsserted(() -> assertThat(node(members, id).deployment())
                .satisfies(status -> assertThat(status.deciding())
                        .as("%s", status)
                        .isEqualTo(status.builds().get(id))));
    }

    private static void assertTotalEverywhere(Members members, long total) {
        members.ids().forEach(id -> assertThat(total(members, id)).as(id).isEqualTo(total));
    }

    private static long pay(Members members, String id, String order) {
        return answer(() -> till(members, id).pay(order, 80));
    }

    private static long total(Members members, String id) {
        return answer(till(members, id)::total);
    }

    /** Repeats a call until it gets an answer, and returns that first answer. */
    private static <T> T answer(Callable<T> call) {
        return PATIENTLY.ignoreExceptionsInstanceOf(RaftException.class).until(call, first -> true);
    }

    private static RaftNode node(Members members, String id) {
        return members.bean(id, RaftNode.class);
    }

    private static Till till(Members members, String id) {
        return members.bean(id, Till.class);
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Shop {
        @Bean
        Fuse fuse() {
            return new Fuse();
        }

        @Bean
        Till till(@Value("${fee:0}") long fee, @Value("${largest-first:false}") boolean largestFirst, Fuse fuse) {
            return new Till(fee, largestFirst, fuse);
        }
    }

    /** Makes a member fail in the middle of a command. */
    static class Fuse {
        final AtomicBoolean armed = new AtomicBoolean();

        void check() {
            if (armed.get()) {
                throw new InternalError("The test lets this member die");
            }
        }
    }

    static class Till {
        private final long fee;
        private final boolean largestFirst;
        private final Fuse fuse;

        @ReplicatedState
        private long total;

        Till(long fee, boolean largestFirst, Fuse fuse) {
            this.fee = fee;
            this.largestFirst = largestFirst;
            this.fuse = fuse;
        }

        @ReplicatedCommand("till.pay")
        public long pay(@IdempotencyKey String order, long amount) {
            add(amount);
            return total;
        }

        @ReplicatedCommand("till.book")
        public void book(@IdempotencyKey String order, long amount) {
            add(amount);
        }

        @ReplicatedCommand("till.split")
        public List<Long> split(@IdempotencyKey String order, long amount) {
            long tax = amount * 3 / 10;
            return largestFirst ? List.of(amount - tax, tax) : List.of(tax, amount - tax);
        }

        private void add(long amount) {
            fuse.check();
            total += amount == 0 ? 0 : amount + fee;
        }

        @ReplicatedQuery
        public long total() {
            return total;
        }
    }
}
