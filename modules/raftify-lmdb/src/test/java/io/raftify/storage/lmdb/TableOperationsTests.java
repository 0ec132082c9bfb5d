package io.raftify.storage.lmdb;

import static io.raftify.storage.lmdb.TableFixture.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftify.engine.EngineFacts;
import io.raftify.engine.OfflineReplay;
import io.raftify.member.TestCluster;
import io.raftify.member.TestCluster.Member;
import io.raftify.member.apply.OfflineReplica;
import io.raftify.member.apply.SnapshotFile;
import io.raftify.node.ClusterChange;
import io.raftify.node.PeerAddress;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.RepairSettings;
import io.raftify.storage.BitFlips;
import io.raftify.storage.DurableFiles;
import io.raftify.storage.SmallDisk;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Repair, recovery, backup and membership changes of members whose state is in tables, while checkpoints continue. */
@NullMarked
@Tag("slow")
class TableOperationsTests {

    private static final Duration DEADLINE = Duration.ofMinutes(2);
    private static final RepairSettings AUTOMATIC = new RepairSettings(true, 3, Duration.ofMillis(100));
    private static final int COUNTERS = 30_000;
    private static final int MIN_FREE_BYTES = 8 << 20;
    private static final String MARKER = "qZ7-marked-Xw9";

    private final Map<String, Counters> states = new ConcurrentHashMap<>();
    private final AtomicLong acknowledged = new AtomicLong();

    @TempDir
    Path root;

    @ParameterizedTest
    @ValueSource(strings = {"log", "state", "tables", "blocks", "blocks while running"})
    void followerRepairsAFlippedBitWhileTheOthersServe(String file) throws Exception {
        try (TestCluster cluster = filled(3, AUTOMATIC)) {
            Member victim = cluster.follower();
            List<Member> others = cluster.running().stream()
                    .filter(member -> !member.equals(victim))
                    .toList();
            Path dataDir = root.resolve(victim.name);
            victim.node.snapshot().get();
            for (int i = 0; i < 3; i++) {
                increment(victim, 1);
            }
            if (file.endsWith("running")) {
                damage(dataDir, file);
            } else {
                cluster.stop(victim.name);
                damage(dataDir, file);
                cluster.start(victim.name);
            }
            Member repaired = cluster.member(victim.name);

            loadUntil(
                    others,
                    () -> Files.exists(dataDir.resolve("repair/1/member.id"))
                            && repaired.status().caughtUp()
                            && repaired.node.pendingRepair() == null);

            assertAgreement(cluster);
            assertThat(dataDir.resolve("repair/1/tables")).isNotEmptyDirectory();
            assertThat(dataDir.resolve("repair/2")).doesNotExist();
            others.forEach(other ->
                    assertThat(root.resolve(other.name).resolve("repair")).doesNotExist());
        }
    }

    @Test
    void scansAndBackupsSeeWholeTablesWhileCheckpointsContinue() throws Exception {
        try (TestCluster cluster = filled(1, RepairSettings.MANUAL)) {
            Member member = cluster.leader();
            FutureTask<Boolean> operator = new FutureTask<>(() -> {
                for (int round = 0; round < 20; round++) {
                    assertThat(member.node.repair(DEADLINE).get()).isFalse();
                    assertBackupIsWhole(member, root.resolve("backup" + round));
                }
                return true;
            });
            new Thread(operator, "operator").start();

            loadUntil(List.of(member), operator::isDone);

            assertThat(operator.get()).isTrue();
        }
    }

    @Test
    @SuppressWarnings("try")
    void repairWaitsForRoomToInstallTheTables() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(root.resolve("n3"), 128);
                TestCluster cluster = filled(3, RepairSettings.MANUAL)) {
            cluster.leader().node.change(ClusterChange.lead("n1"), DEADLINE).get();
            Member victim = cluster.member("n3");
            victim.node.snapshot().get();
            damage(root.resolve("n3"), "state");
            disk.leave(MIN_FREE_BYTES + (2 << 20));

            assertThatThrownBy(victim.node.repair(DEADLINE)::get)
                    .hasCauseInstanceOf(ProposalRejectedException.class)
                    .hasMessageContaining("disk space");
            assertThat(root.resolve("n3/repair")).doesNotExist();

            disk.makeRoom();
            assertThat(victim.node.repair(DEADLINE).get()).isTrue();
            assertAgreement(cluster);
        }
    }

    @Test
    void joinerVotesAndLeadsOnlyWithAllRowsEvenIfTheLeaderChangesMeanwhile() throws Exception {
        try (TestCluster cluster = filled(2, RepairSettings.MANUAL)) {
            List<Member> voters = List.of(cluster.leader(), cluster.follower());
            Member first = voters.get(0);
            PeerAddress address = cluster.list("n3");
            Member joiner = cluster.start("n3");
            voters.forEach(voter -> joiner.transport().delay(voter.name, Duration.ofMillis(400)));
            CompletableFuture<?> add = first.node.change(ClusterChange.add("n3", address), DEADLINE);
            until(() -> joiner.transport().calls(EngineFacts.GET_FILE) > 4);
            joiner.transport().lose(first.name, kind -> kind == EngineFacts.GET_FILE);

            assertThatThrownBy(voters.get(1).node.change(ClusterChange.lead("n3"), DEADLINE)::get)
                    .hasMessageContaining("no voter");
            voters.get(1)
                    .node
                    .change(ClusterChange.lead(voters.get(1).name), DEADLINE)
                    .get();
            loadUntil(voters, () -> {
                boolean votes = first.status().peers().stream()
                        .anyMatch(peer -> peer.nodeId().equals("n3") && peer.voter());
                assertThat(!votes || state(joiner).restores() > 0).isTrue();
                return state(joiner).restores() > 0;
            });
            joiner.transport().healAll();
            loadUntil(voters, add::isDone);
            add.get();
            CompletableFuture<?> transfer = first.node.change(ClusterChange.lead("n3"), DEADLINE);
            loadUntil(voters, transfer::isDone);
            transfer.get();

            assertThat(state(joiner).restores()).isOne();
            assertAgreement(cluster);
        }
    }

    @Test
    void survivorRecoversWithItsTablesAndFillsANewMember() throws Exception {
        try (TestCluster cluster = filled(3, RepairSettings.MANUAL)) {
            cluster.names().forEach(cluster::stop);
            Member survivor = cluster.start("n1");

            survivor.node.recover().get();

            increment(survivor, 500);
            cluster.wipe("n2");
            cluster.start("n2");
            survivor.node
                    .change(ClusterChange.add("n2", cluster.address("n2")), DEADLINE)
                    .get();
            assertAgreement(cluster);
        }
    }

    /** About 3 MB of rows. A checkpoint is due after about 1,400 changed ones. */
    private TestCluster filled(int size, RepairSettings repair) {
        TestCluster cluster = TestCluster.of(
                        size,
                        root,
                        settings -> settings.electionTimeout(TestCluster.PATIENT_ELECTION_TIMEOUT)
                                .snapshotBytes(256 << 10)
                                .minFreeSpace(MIN_FREE_BYTES))
                .withStateMachines(member -> states.compute(member.name, (name, earlier) -> new Counters(COUNTERS)))
                .beforeStart(member -> member.node.configureRepair(repair))
                .startAll();
        Member leader = cluster.leader();
        increment(leader, 0);
        leader.node.upgradeFormat(DEADLINE).join();
        for (int i = 0; i < 100; i++) {
            increment(leader, 500);
        }
        assertAgreement(cluster);
        return cluster;
    }

    private static void damage(Path dataDir, String file) throws IOException {
        if (file.equals("log")) {
            for (Path each : DurableFiles.list(dataDir.resolve("log"))) {
                BitFlips.inEach(each, MARKER);
            }
        } else if (file.startsWith("blocks")) {
            TableDamageTests.flipInEveryBlock(
                    DurableFiles.list(dataDir.resolve("tables")).get(0));
        } else {
            Path path = Objects.requireNonNull(SnapshotFile.newest(dataDir.resolve("snapshots")))
                    .resolve(file);
            byte[] bytes = Files.readAllBytes(path);
            bytes[bytes.length / 2] ^= 1;
            Files.write(path, bytes);
        }
    }

    private void increment(Member member, int rows) {
        byte[] marker = MARKER.getBytes(StandardCharsets.US_ASCII);
        byte[] command = ByteBuffer.allocate(Integer.BYTES + marker.length)
                .putInt(rows)
                .put(marker)
                .array();
        member.node.propose(command, TestCluster.DEADLINE).join();
        acknowledged.addAndGet(rows);
    }

    /** Every command and query must succeed. */
    private void loadUntil(List<Member> members, Callable<Boolean> condition) {
        await().atMost(DEADLINE).pollInterval(Duration.ofMillis(10)).until(() -> {
            for (Member member : members) {
                increment(member, 200);
                member.node.readIndex(TestCluster.DEADLINE).get();
                assertThat(state(member).total()).isEqualTo(acknowledged.get());
            }
            return condition.call();
        });
    }

    private Counters state(Member member) {
        return Objects.requireNonNull(states.get(member.name));
    }

    private void assertAgreement(TestCluster cluster) {
        for (Member member : cluster.running()) {
            until(() -> state(member).total() == acknowledged.get());
            assertThat(state(member).sumOfRows()).as(member.name).isEqualTo(acknowledged.get());
        }
    }

    private void assertBackupIsWhole(Member member, Path dataDir) throws IOException {
        long before = acknowledged.get();
        member.node.snapshot().join();
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        member.node.backUp(backup);
        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(backup.toByteArray()))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = dataDir.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
            }
        }
        Counters restored = new Counters(COUNTERS);
        try (OfflineReplica replica = new OfflineReplica(restored)) {
            new OfflineReplay(dataDir).restore(replica);
            assertThat(restored.sumOfRows()).isEqualTo(restored.total()).isGreaterThanOrEqualTo(before);
        }
    }
}
