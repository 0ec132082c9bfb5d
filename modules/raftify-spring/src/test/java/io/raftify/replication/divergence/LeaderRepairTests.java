package io.raftify.replication.divergence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.node.CommittedCommand;
import io.raftify.node.NodeStatus;
import io.raftify.node.PeerStatus;
import io.raftify.node.Role;
import io.raftify.node.StateMachine;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StoredSnapshot;
import io.raftify.replication.wire.CommandEnvelope;
import io.raftify.replication.wire.DisabledReport;
import io.raftify.testnode.SingleMemberNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The decisions of n1, the leader of three, in orders of events that real members produce only by chance. */
@NullMarked
class LeaderRepairTests {

    private static final long BUILD = 7;
    private static final Set<String> ALL = Set.of("n1", "n2", "n3");
    private static final DigestVote NO_MAJORITY = new DigestVote(ALL, false, Set.of("till.receipts"));

    private final SingleMemberNode node = new SingleMemberNode("n1", new Empty());
    private final Verification verification = new Verification();
    private final Answers answers = new Answers(verification);
    private final AtomicInteger repairs = new AtomicInteger();
    private final LeaderRepair repair;
    private long lastCommand;

    LeaderRepairTests(@TempDir Path directory) {
        repair = new LeaderRepair(node, answers, verification, (ran, otherOutcome, fields) -> ran, directory, true);
        repair.start(BUILD, peer -> false);
        answers.activate(BUILD, new QuietPeers());
        answers.useRepairs(() -> CompletableFuture.completedFuture(repairs.incrementAndGet()));
        announce("n2", BUILD);
        announce("n3", BUILD);
        node.start();
        diverged();
        answers.leads(1);
    }

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void leaderThatAnsweredRejectsTheCommandAndRepairsThePeers() {
        lead(1, "issue");

        assertThat(decide(1)).isTrue();

        assertThat(answers.rejection(entry("issue"))).contains("'issue' is disabled", "till.receipts");
        assertThat(answers.rejection(entry("pay"))).isNull();
        assertNoRepair();
        diverged("n2");
        awaitRepair();
    }

    @Test
    void leaderThatFollowedSinceTheLastAgreementDoesNotDecide() {
        follow(1);
        lead(2, "issue");
        assertThat(decide(2)).isFalse();

        repair.agreed(1, Set.of("n1", "n2"), node.status());

        assertThat(decide(2)).isTrue();
    }

    @Test
    void nothingIsDecidedWhileAPeerRunsAnotherBuild() {
        announce("n3", BUILD + 1);
        lead(1, "issue");

        assertThat(decide(1)).isFalse();
        assertThat(answers.hasDisabledCommands()).isFalse();
    }

    @Test
    void decisionIsWithdrawnWhenAnUnrepairedMemberHasAnswered() {
        lead(1, "issue");
        decide(1);

        follow(2);
        repair.reconsider();

        assertThat(repair.isDecided(2, Set.of("n2", "n3"))).isFalse();
        assertThat(repair.settledThrough()).isZero();
        diverged("n2", "n3");
        assertNoRepair();
    }

    @Test
    void peersAreRepairedAlthoughTheDifferenceEndedBeforeTheyStopped() {
        lead(1, "issue");
        decide(1);
        lead(2, "revoke");
        repair.agreed(2, ALL, node.status());
        lead(3, "pay");

        diverged("n2", "n3");

        awaitRepair();
    }

    @Test
    void anotherLeaderRepairsOnceAMajorityHasItsState() {
        follow(1);
        answers.disabled().disable(Set.of("issue"), Set.of("till.receipts"));
        repair.agreed(1, Set.of("n1", "n2"), node.status());
        lead(2, "pay");
        diverged("n3");
        assertNoRepair();

        repair.agreed(2, Set.of("n1", "n2"), node.status());

        awaitRepair();
    }

    private boolean decide(long index) {
        return repair.decide(index, NO_MAJORITY, Set.of(), node.status());
    }

    private void lead(long index, String command) {
        apply(1, index, command);
    }

    private void follow(long index) {
        apply(2, index, "pay");
    }

    private void apply(long term, long index, String command) {
        answers.received(term, new byte[0], false);
        answers.applied(index, command, 1);
        lastCommand = index;
    }

    private void awaitRepair() {
        await().atMost(Duration.ofSeconds(30)).until(() -> repairsAfterCheck() == 1);
    }

    private void assertNoRepair() {
        // Lets the snapshot of a decision end, which a repair waits for.
        node.snapshot().join();
        assertThat(repairsAfterCheck()).isZero();
    }

    private int repairsAfterCheck() {
        repair.check(lastCommand);
        return repairs.get();
    }

    private static byte[] entry(String command) {
        return CommandEnvelope.newBuilder().setCommand(command).build().toByteArray();
    }

    private void announce(String peer, long build) {
        node.announcedBy(
                peer,
                "disabled-commands",
                DisabledReport.newBuilder()
                        .setBuild(build)
                        .setRepairsFromLeader(true)
                        .build()
                        .toByteArray());
    }

    private void diverged(String... ids) {
        List<PeerStatus> peers = Stream.of("n2", "n3")
                .map(id -> peer(id, List.of(ids).contains(id)))
                .toList();
        node.seenAs(own -> new NodeStatus(
                "n1", "test", Role.LEADER, 1, "n1", 0, 0, 0, 0, 0, 0, null, 1, true, peers, own.storage(), null, null));
    }

    private static PeerStatus peer(String id, boolean diverged) {
        String parked = diverged ? "the state of member " + id + " differs" : null;
        return new PeerStatus(id, true, id + ":1", true, Role.FOLLOWER, 1L, 0L, 0L, 0L, 0L, parked, null, null);
    }

    private static final class Empty implements StateMachine {

        @Override
        public byte[] apply(CommittedCommand command) {
            return new byte[0];
        }

        @Override
        public StateSnapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(StoredSnapshot snapshot) {}
    }
}
