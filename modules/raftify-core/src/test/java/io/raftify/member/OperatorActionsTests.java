package io.raftify.member;

import static io.raftify.member.TestCluster.DEADLINE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftify.engine.EngineFacts;
import io.raftify.member.TestCluster.Member;
import io.raftify.member.common.MemberCall;
import io.raftify.node.ClusterChange;
import io.raftify.node.ClusterChange.Part;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.PeerAddress;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.Role;
import io.raftify.storage.DurableFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Leadership and votes go only to members that can use them, and the operator's last decision stands. */
@Tag("extended")
class OperatorActionsTests {

    private static final Duration BRIEFLY = Duration.ofSeconds(2);

    @TempDir
    Path directory;

    private final CompletableFuture<Boolean> resume = new CompletableFuture<>();
    private final AtomicBoolean join = new AtomicBoolean();
    private Duration electionTimeout = TestCluster.PATIENT_ELECTION_TIMEOUT;
    private int snapshotEntries = 10_000;
    private TestCluster cluster;

    @AfterEach
    void stop() {
        resume.complete(true);
        cluster.close();
    }

    @Test
    void leadershipGoesToTheFollowerThatHasAppliedTheLog() {
        Member leader = start(3);
        Member slow = cluster.follower();
        fallBehind(slow);

        assertThat(leader.node.handOverLeadership(DEADLINE)).isTrue();

        assertThat(cluster.leaderOtherThan(leader).name).isNotEqualTo(slow.name);
    }

    @Tag("slow")
    @Test
    void followerWithABacklogLeavesTheElectionToAnother() {
        Member leader = start(3);
        String name = cluster.follower().name;
        cluster.stop(name);
        electionTimeout = Duration.ofMillis(400); // It asks for votes first.
        Member slow = cluster.start(name);
        cluster.awaitAgreement("first");
        fallBehind(slow);

        cluster.stop(leader.name);

        assertThat(cluster.leader().name).isNotEqualTo(name);
    }

    @Test
    void transferToAStoppedMemberIsRejected() {
        Member leader = start(3);
        String down = cluster.follower().name;
        cluster.stop(down);

        assertThatThrownBy(() -> change(cluster.follower(), ClusterChange.lead(down)))
                .hasCauseInstanceOf(ProposalRejectedException.class)
                .hasMessageContaining(down + " cannot be reached");
        assertThat(leader.writeOnce("second")).isEqualTo(2);
    }

    @Tag("slow")
    @Test
    void laggingMemberIsNeitherReadyNorMadeLeaderUntilItCatchesUp() {
        Member leader = start(2);
        Member slow = cluster.follower();
        until(() -> slow.status().caughtUp());
        fallBehind(slow);

        assertUnfinished(leader, ClusterChange.lead(slow.name));
        assertThat(leader.status().leading()).isTrue();
        until(() -> !slow.status().caughtUp());

        resume.complete(true);
        until(() -> slow.status().caughtUp());
        change(leader, ClusterChange.lead(slow.name));
        assertThat(cluster.leader()).isSameAs(slow);
    }

    @Tag("slow")
    @Test
    void voterIsNotRemovedWhileTheRemainingOneCannotStoreEntries() {
        Member leader = start(3);
        String needed = cluster.follower().name;
        String behind = cluster.names().stream()
                .filter(name -> !name.equals(needed) && !name.equals(leader.name))
                .findFirst()
                .orElseThrow();
        leader.transport().lose(behind, kind -> kind < MemberCall.PROPOSE);
        leader.write("second");

        assertUnfinished(leader, ClusterChange.remove(needed));

        assertThat(part(needed)).isEqualTo(Part.VOTER);
        assertThat(leader.writeOnce("third")).isEqualTo(3);
    }

    @Tag("slow")
    @Test
    void joinerVotesOnlyOnceItHasInstalledTheSnapshot() {
        Member leader = start(1);
        compact(leader);
        startStalledJoiner("n2");

        stays("n2", Part.LEARNER);
        leader.writeOnce("meanwhile");

        resume.complete(true);
        until(() -> part("n2") == Part.VOTER);
    }

    @Tag("slow")
    @Test
    void leaderKeepsTheLogThatFollowsASnapshotInTransfer() {
        snapshotEntries = 5;
        Member leader = start(1);
        compact(leader);
        PeerAddress address = cluster.list("n2");
        Member learner = cluster.start("n2");
        stall(learner);
        change(leader, ClusterChange.addLearner("n2", address));
        until(() -> learner.transport().calls(EngineFacts.GET_FILE) > 1);
        long sent = leader.status().snapshotIndex();

        await().atMost(DEADLINE)
                .until(() -> leader.write("line " + leader.status().lastIndex()) > 30);

        assertThat(leader.status().firstIndex()).isLessThanOrEqualTo(sent + 1);
        resume.complete(true);
        cluster.awaitAgreement("first");
        until(() -> leader.status().snapshotIndex() > sent);
    }

    @Tag("slow")
    @Test
    void transferThatOutlastsItsTimeoutStillCompletes() {
        Member leader = start(1);
        for (int line = 0; line < 6; line++) {
            leader.write(line + "z".repeat(1_000_000));
        }
        compact(leader);
        PeerAddress address = cluster.list("n2");
        Member joiner = cluster.start("n2");
        // Twelve chunks take 1.2 s, and five minutes become half a second.
        joiner.transport().delay(leader.name, Duration.ofMillis(100));
        leader.transport().shortenTimeouts(EngineFacts.INSTALL_SNAPSHOT, 600);

        leader.node
                .change(ClusterChange.add("n2", address), DEADLINE.multipliedBy(2))
                .join();

        assertThat(joiner.ledger.lines().size()).isEqualTo(8);
        assertThat(leader.transport().calls(EngineFacts.INSTALL_SNAPSHOT)).isGreaterThan(1);
    }

    @Tag("slow")
    @Test
    void requestsThatRepeatASnapshotDuringItsLoadAreRejectedQuietly() throws ClassNotFoundException {
        Member leader = start(1);
        compact(leader);
        try (LoggedWarnings log = new LoggedWarnings(Class.forName("io.raftify.engine.InboundCalls"))) {
            startStalledJoiner("n2");
            until(() -> cluster.member("n2").node.applyingIndex() > 0);
            long sent = leader.transport().calls(EngineFacts.INSTALL_SNAPSHOT);

            leader.transport().breakStream("n2");

            until(() -> leader.transport().calls(EngineFacts.INSTALL_SNAPSHOT) > sent + 2);
            resume.complete(true);
            until(() -> part("n2") == Part.VOTER);
            assertThat(log.lines()).isEmpty();
        }
    }

    @Tag("slow")
    @Test
    void installedSnapshotIsDeletedAfterTheNextOne() {
        Member leader = start(1);
        compact(leader);
        PeerAddress address = cluster.list("n2");
        Member joiner = cluster.start("n2");
        change(leader, ClusterChange.add("n2", address));
        assertThat(joiner.status().snapshotIndex()).isPositive();

        joiner.write("second");
        joiner.node.snapshot().join();

        until(() -> DurableFiles.list(directory.resolve("n2/snapshots")).size() == 1);
    }

    @Test
    void memberThatListsOnlyAFollowerIsAdded() {
        Member leader = start(2);
        String follower = cluster.follower().name;
        PeerAddress address = cluster.list("n3");
        RaftNodeSettings settings = RaftNodeSettings.builder()
                .nodeId("n3")
                .clusterName("test")
                .dataDir(directory.resolve("n3"))
                .peer("n3", address)
                .peer(follower, cluster.address(follower))
                .build();
        Ledger ledger = new Ledger();
        try (RaftNode added = RaftNode.create(settings, ledger)) {
            added.start();

            change(leader, ClusterChange.add("n3", address));

            assertThat(ledger.lines()).containsExactly("first");
        }
    }

    @Tag("slow")
    @Test
    void removedJoinerStaysRemovedUntilItsDiskIsReplaced() {
        Member leader = start(2);
        Member follower = cluster.follower();
        join.set(true);
        cluster.list("n3");
        // It gets no entries, so it asks to join again after each restart.
        leader.transport().lose("n3", kind -> kind < MemberCall.PROPOSE);
        cluster.start("n3");
        until(() -> leader.status().peers().stream()
                .anyMatch(peer -> peer.nodeId().equals("n3") && peer.lastHeard() != null));

        change(follower, ClusterChange.remove("n3"));
        stays("n3", Part.NONE);

        electionTimeout = TestCluster.ELECTION_TIMEOUT;
        cluster.names().forEach(cluster::stop);
        cluster.names().forEach(cluster::start);
        cluster.leader().write("second");
        stays("n3", Part.NONE);

        cluster.stop("n3");
        cluster.wipe("n3");
        cluster.start("n3");
        until(() -> part("n3") == Part.VOTER);
    }

    @Tag("slow")
    @Test
    void demotedJoinerStaysALearnerEvenWithANewDisk() {
        Member leader = start(1);
        startStalledJoiner("n2");

        change(leader, ClusterChange.demote("n2"));
        resume.complete(true);
        stays("n2", Part.LEARNER);

        cluster.stop("n2");
        cluster.wipe("n2");
        cluster.start("n2");
        leader.write("second");
        cluster.awaitAgreement("second");
        stays("n2", Part.LEARNER);
    }

    @Tag("slow")
    @Test
    void removalEndsAnUnfinishedAddThroughAnyMember() {
        Member leader = start(2);
        Member follower = cluster.follower();
        PeerAddress address = cluster.list("n3");
        stall(cluster.start("n3"));
        for (Member asked : List.of(leader, follower)) {
            CompletableFuture<?> add = follower.node.change(ClusterChange.add("n3", address), DEADLINE);
            until(() -> part("n3") != Part.NONE);

            change(asked, ClusterChange.remove("n3"));

            assertThatThrownBy(add::join).hasMessageContaining("later request");
            assertThat(part("n3")).isEqualTo(Part.NONE);
        }
    }

    @Test
    void restartedLearnerNoticesThatAllVotersAreGoneAndRecovers() {
        electionTimeout = TestCluster.ELECTION_TIMEOUT;
        Member leader = start(1);
        PeerAddress address = cluster.list("n2");
        Member first = cluster.start("n2");
        change(leader, ClusterChange.addLearner("n2", address));
        until(() -> first.status().role() == Role.LEARNER);
        cluster.awaitAgreement("first");
        cluster.stop("n2");
        Member learner = cluster.start("n2");
        assertThat(learner.read()).containsExactly("first");

        cluster.stop("n1");

        until(() -> learner.status().leaderId() == null
                && !learner.status().peers().get(0).connected());
        learner.node.recover().join();
        assertThat(learner.write("second")).isEqualTo(2);
    }

    @Tag("slow")
    @Test
    void impossibleChangeIsRejectedBeforeItsFirstStep() {
        Member leader = start(2);
        String follower = cluster.follower().name;
        for (ClusterChange mistake : List.of(ClusterChange.lead(follower), ClusterChange.remove(leader.name))) {
            assertThatThrownBy(
                            () -> change(leader, ClusterChange.remove(follower).and(mistake)))
                    .hasCauseInstanceOf(ProposalRejectedException.class);
            stays(follower, Part.VOTER);
        }
    }

    private Member start(int voters) {
        cluster = TestCluster.of(
                voters,
                directory,
                settings -> settings.electionTimeout(electionTimeout)
                        .snapshotEntries(snapshotEntries)
                        .join(join.get()));
        cluster.startAll().leader().write("first");
        cluster.awaitAgreement("first");
        return cluster.leader();
    }

    private void startStalledJoiner(String name) {
        join.set(true);
        cluster.list(name);
        cluster.beforeStart(this::stall).start(name);
        until(() -> part(name) != Part.NONE);
    }

    /** Keeps a member from applying entries and restoring snapshots until {@link #resume} completes. */
    private void stall(Member member) {
        CompletableFuture<Boolean> stalled = new CompletableFuture<>();
        new Thread(() -> {
                    synchronized (member.ledger) {
                        stalled.complete(true);
                        resume.join();
                    }
                })
                .start();
        stalled.join();
    }

    /** Leaves the member with a complete log that it has not applied. */
    private void fallBehind(Member member) {
        stall(member);
        Member leader = cluster.leader();
        leader.write("backlog");
        long last = leader.status().lastIndex();
        until(() -> leader.status().peers().stream()
                .allMatch(peer -> peer.commitIndex() != null && peer.commitIndex() >= last));
    }

    private static void compact(Member member) {
        member.node.snapshot().join();
        member.write("compacted");
        member.node.snapshot().join();
        until(() -> member.status().firstIndex() > 1);
    }

    private Part part(String name) {
        return cluster.leader().status().peers().stream()
                .filter(peer -> peer.nodeId().equals(name))
                .map(peer -> peer.voter() ? Part.VOTER : Part.LEARNER)
                .findFirst()
                .orElse(Part.NONE);
    }

    private void stays(String name, Part part) {
        await().atMost(DEADLINE).during(BRIEFLY).until(() -> part(name), part::equals);
    }

    private static void change(Member asked, ClusterChange change) {
        asked.node.change(change, DEADLINE).join();
    }

    private static void assertUnfinished(Member asked, ClusterChange change) {
        assertThatThrownBy(asked.node.change(change, BRIEFLY)::join).hasCauseInstanceOf(OutcomeUnknownException.class);
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(DEADLINE).until(condition);
    }
}
