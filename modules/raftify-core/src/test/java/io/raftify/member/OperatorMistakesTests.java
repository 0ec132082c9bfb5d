package io.raftify.member;

import static io.raftify.member.TestCluster.DEADLINE;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftify.member.TestCluster.Member;
import io.raftify.member.apply.SnapshotFile;
import io.raftify.member.peers.DiskIdentity;
import io.raftify.member.peers.PeerWatch;
import io.raftify.node.ClusterChange;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.ProposalRejectedException;
import io.raftify.transport.grpc.GrpcMemberTransport;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A mistaken request changes nothing, and its answer names the cause and the next step. */
@NullMarked
class OperatorMistakesTests {

    @TempDir
    Path directory;

    @Test
    void unknownNameIsCalledUnknown() {
        try (TestCluster cluster = TestCluster.of(1, directory).startAll()) {
            for (ClusterChange change :
                    List.of(ClusterChange.demote("n9"), ClusterChange.promote("n9"), ClusterChange.lead("n9"))) {
                assertRejected(cluster.leader().node.change(change, DEADLINE), "n9 is not a member", "[n1]");
            }
        }
    }

    @Test
    void queuedChangeEndsAtItsOwnDeadline() {
        try (TestCluster cluster = TestCluster.of(1, directory).startAll()) {
            Member leader = cluster.leader();
            CompletableFuture<?> first = leader.node.change(ClusterChange.add("n2", cluster.list("n2")), DEADLINE);
            CompletableFuture<?> second =
                    leader.node.change(ClusterChange.add("n3", cluster.list("n3")), Duration.ofMillis(50));
            assertThatThrownBy(second::join).hasCauseInstanceOf(OutcomeUnknownException.class);
            assertThat(first).isNotDone();
        }
    }

    @Test
    @Tag("slow")
    void transferTellsAStoppedMemberFromOneThatHasJustStarted() {
        try (TestCluster cluster = TestCluster.of(3, directory).startAll()) {
            Member leader = cluster.leader();
            leader.write("first");
            String name = cluster.follower().name;
            cluster.stop(name);
            await().atMost(DEADLINE).until(() -> !leader.transport().connected(name));
            long began = System.nanoTime();
            assertRejected(leader.node.change(ClusterChange.lead(name), DEADLINE), "connection failed");
            System.out.println("Transfer rejected after " + (System.nanoTime() - began) / 1_000_000 + " ms");

            cluster.start(name);
            leader.node.change(ClusterChange.lead(name), DEADLINE).join();
            assertThat(cluster.leader().name).isEqualTo(name);
        }
    }

    @Test
    @Tag("slow")
    void oldMemberIsToldToStartEmptyAfterARecovery() {
        try (LoggedWarnings log = new LoggedWarnings(PeerWatch.class);
                TestCluster cluster = TestCluster.of(2, directory).startAll()) {
            Member n1 = cluster.member("n1");
            n1.write("first");
            cluster.stop("n2");
            await().atMost(DEADLINE)
                    .ignoreExceptions()
                    .untilAsserted(() -> n1.node.recover().join());
            n1.write("second");
            Member old = cluster.start("n2");

            assertRejected(add(cluster, "n2"), "another cluster", "empty data directory");
            assertThat(n1.status().peers()).isEmpty();
            await().atMost(DEADLINE).untilAsserted(() -> {
                assertThat(old.node.warnings().get("otherCluster")).contains("n1", "empty data directory");
                assertThat(old.status().peers().get(0).lastError()).contains("another cluster");
                assertThat(log.lines()).anyMatch(line -> line.startsWith("Member n2"));
            });

            cluster.stop("n2");
            cluster.wipe("n2");
            cluster.start("n2");
            add(cluster, "n2").join();
            assertThat(n1.node.warnings()).containsOnlyKeys("paused");
        }
    }

    @Test
    @Tag("slow")
    void majorityThatReturnsAfterARecoveryElectsNoLeaderWhileItReachesTheRecoveredMember() {
        try (TestCluster cluster = TestCluster.of(3, directory).startAll()) {
            cluster.leader().write("first");
            cluster.awaitAgreement("first");
            cluster.names().forEach(cluster::stop);
            Member recovered = cluster.start("n2");
            recovered.node.recover().join();
            Member n1 = cluster.start("n1");
            await().atMost(DEADLINE).until(() -> n1.node.warnings().containsKey("otherCluster"));

            Member n3 = cluster.start("n3");

            await().atMost(DEADLINE)
                    .during(TestCluster.ELECTION_TIMEOUT.multipliedBy(6))
                    .until(() -> n1.status().leaderId() == null && n3.status().leaderId() == null);
            assertThat(n1.node.warnings().get("otherCluster")).contains("n2 left this cluster");
            assertThat(recovered.write("new")).isEqualTo(2);

            cluster.stop("n2");
            assertThat(n1.write("the recovery was a mistake")).isEqualTo(2);
            cluster.start("n2");
            await().atMost(DEADLINE)
                    .until(() -> List.of(n1, n3).stream()
                            .allMatch(member -> member.status().caughtUp()
                                    && member.node.warnings().containsKey("otherCluster")));
            String next = n1.status().leading() ? "n3" : "n1";
            n1.node.change(ClusterChange.lead(next), DEADLINE).join();
            assertThat(n3.write("still serving")).isEqualTo(3);
        }
    }

    @Test
    @Tag("slow")
    void recoveringEveryRestoredMemberAtOnceBeginsOneCluster() throws IOException {
        byte[] backup;
        try (TestCluster old = TestCluster.of(3, directory.resolve("old")).startAll()) {
            old.leader().write("saved");
            old.awaitAgreement("saved");
            backup = backUp(old.leader());
        }
        try (TestCluster cluster = TestCluster.of(3, directory)) {
            for (String name : cluster.names()) {
                unpack(backup, directory.resolve(name));
                cluster.start(name);
            }
            assertRejected(cluster.member("n2").node.recover(), "n1", "one member only");
            List<CompletableFuture<Void>> all = cluster.running().stream()
                    .map(member -> member.node.recover())
                    .toList();
            all.get(0).join();
            assertRejected(all.get(1), "Recovery rejected");
            assertRejected(all.get(2), "Recovery rejected");
            assertThat(cluster.member("n1").write("new")).isEqualTo(2);
            assertThat(cluster.member("n1").node.warnings()).containsOnlyKeys("paused");
            assertThat(cluster.member("n2").node.warnings().get("restored")).contains("raftify recover");
            assertRejected(add(cluster, "n2"), "backup", "empty data directory");
        }
    }

    @Test
    void damageThatABackupFindsIsReportedAndReplaced() throws IOException {
        try (TestCluster cluster = TestCluster.of(1, directory).startAll()) {
            Member member = cluster.leader();
            for (String name : List.of("state", "__raft_snapshot_meta")) {
                member.write(name);
                member.node.snapshot().join();
                Path snapshot = requireNonNull(SnapshotFile.newest(directory.resolve("n1/snapshots")));
                byte[] bytes = Files.readAllBytes(snapshot.resolve(name));
                bytes[bytes.length / 2] ^= 1;
                Files.write(snapshot.resolve(name), bytes);

                assertThatThrownBy(() -> backUp(member)).hasMessageContaining("damaged");
                assertThat(member.node.warnings().get("snapshotDamage"))
                        .contains(snapshot.toString())
                        .doesNotContain("empty data directory");
                await().atMost(DEADLINE).ignoreExceptions().until(() -> backUp(member).length > 0);
            }
        }
    }

    @Test
    void divergedMemberGivesNoBackup() throws IOException {
        try (TestCluster cluster = TestCluster.of(1, directory).startAll()) {
            Member member = cluster.leader();
            member.write("first");
            assertThat(backUp(member)).isNotEmpty();

            member.ledger.diverges("the lines differ");

            assertThatThrownBy(() -> backUp(member)).hasMessageContainingAll("the lines differ", "another member");
        }
    }

    @Test
    @Tag("slow")
    void newMemberIsToldHowToJoinAndNeedsTheFormatLevel() {
        try (LoggedWarnings identity = new LoggedWarnings(DiskIdentity.class);
                LoggedWarnings transport = new LoggedWarnings(GrpcMemberTransport.class);
                TestCluster cluster = TestCluster.of(1, directory).startAll()) {
            cluster.leader().write("first");
            cluster.leader().node.upgradeFormat(DEADLINE).join();
            cluster.list("n2");
            cluster.beforeStart(member -> member.node.limitFormatLevel(4)).start("n2");
            await().atMost(DEADLINE)
                    .until(() ->
                            !identity.lines().isEmpty() && !transport.lines().isEmpty());
            assertThat(identity.lines()).anyMatch(line -> line.contains("raftify add n2"));
            assertThat(transport.lines()).anyMatch(line -> line.contains("raftify add"));

            assertRejected(add(cluster, "n2"), "format level 5");
            assertThat(cluster.leader().status().peers()).isEmpty();
        }
    }

    private static CompletableFuture<Void> add(TestCluster cluster, String name) {
        return cluster.member("n1").node.change(ClusterChange.add(name, cluster.address(name)), DEADLINE);
    }

    private static void assertRejected(CompletableFuture<?> request, String... parts) {
        assertThatThrownBy(request::join)
                .hasCauseInstanceOf(ProposalRejectedException.class)
                .hasMessageContainingAll(parts);
    }

    private static byte[] backUp(Member member) throws IOException {
        member.node.snapshot().join();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        member.node.backUp(out);
        return out.toByteArray();
    }

    private static void unpack(byte[] backup, Path dataDir) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(backup))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path target = dataDir.resolve(entry.getName());
                Files.createDirectories(target.getParent());
                Files.copy(zip, target);
            }
        }
    }
}
