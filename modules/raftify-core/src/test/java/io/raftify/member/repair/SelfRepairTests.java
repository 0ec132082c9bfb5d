package io.raftify.member.repair;

import static io.raftify.member.TestCluster.DEADLINE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftify.fuzz.Fuzz;
import io.raftify.member.LoggedWarnings;
import io.raftify.member.RepairContract;
import io.raftify.member.TestCluster;
import io.raftify.member.apply.SnapshotFile;
import io.raftify.member.common.RepairBlockedException;
import io.raftify.node.NodeStartException;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.RepairSettings;
import io.raftify.node.Role;
import io.raftify.node.StorageType;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
@Tag("extended")
class SelfRepairTests extends RepairContract {

    private static final RepairSettings AUTOMATIC = new RepairSettings(true, 3, Duration.ofMillis(100));
    private static final String IN_SNAPSHOT = "line in the snapshot";
    private static final String IN_LOG = "line in the log";

    @TempDir
    Path directory;

    private RepairSettings policy = AUTOMATIC;

    @Override
    protected String storageType() {
        return StorageType.FILE;
    }

    @Test
    void repairsALogThatIsDamagedAtStartup() throws Exception {
        try (LoggedWarnings log = new LoggedWarnings(SelfRepair.class)) {
            repairsUnderTraffic("log", false);
            await().atMost(DEADLINE).until(() -> log.lines().stream().anyMatch(line -> line.contains(" completed: ")));
            assertThat(log.lines())
                    .filteredOn(line -> !line.contains(" blocked: "))
                    .allSatisfy(line ->
                            assertThat(line).contains("damaged").doesNotContain("empty data directory", "Keep a copy"));
        }
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"log,true", "state,false", "state,true", "__raft_snapshot_meta,false"})
    void repairsUnderTraffic(String file, boolean whileRunning) throws Exception {
        try (TestCluster cluster = filled(3)) {
            String victim = cluster.follower().name;
            List<TestCluster.Member> others = others(cluster, victim);
            Path foreign = Files.createDirectory(directory.resolve(victim).resolve("lost+found"));
            if (!whileRunning) {
                cluster.stop(victim);
            }
            Path damaged = flipBit(victim, file);
            TestCluster.Member repaired = whileRunning ? cluster.member(victim) : cluster.start(victim);

            List<String> written = new ArrayList<>(List.of(IN_SNAPSHOT, IN_LOG, "last"));
            await().atMost(DEADLINE.multipliedBy(3))
                    .pollInterval(Duration.ofMillis(20))
                    .until(() -> {
                        for (TestCluster.Member other : others) {
                            String line = "line " + written.size();
                            written.add(line);
                            assertThat(other.writeOnce(line)).isEqualTo(written.size());
                            assertThat(other.readOnce()).isEqualTo(written);
                        }
                        return isRepaired(repaired, 1);
                    });

            assertThat(repaired.read()).isEqualTo(written);
            assertThat(evidence(victim, 1).resolve(directory.resolve(victim).relativize(damaged)))
                    .exists();
            assertThat(evidence(victim, 1).resolve("cause.txt")).content().contains("damaged");
            assertThat(foreign).exists();
            cluster.stop(others.stream()
                    .filter(each -> !each.status().leading())
                    .findFirst()
                    .orElseThrow()
                    .name);
            assertThat(repaired.write("needs the repaired member for a quorum")).isEqualTo(written.size() + 1);
        }
    }

    @Tag("slow")
    @Test
    void repairsTheLeaderOnRequestAndLimitsOnlyAutomaticAttemptsAcrossRestarts() throws Exception {
        policy = RepairSettings.MANUAL;
        try (TestCluster cluster = filled(3)) {
            TestCluster.Member leader = cluster.leader();
            assertThat(leader.node.repair(DEADLINE).get()).isFalse();
            flipBit(leader.name, "log");
            assertThatThrownBy(leader.node.repair(Duration.ofMillis(1))::get)
                    .hasCauseInstanceOf(OutcomeUnknownException.class);
            assertThat(leader.node.repair(DEADLINE).get()).isTrue();

            cluster.stop(leader.name);
            flipBit(leader.name, "state");
            assertThatThrownBy(() -> cluster.start(leader.name)).isInstanceOf(NodeStartException.class);
            policy = new RepairSettings(true, 1, Duration.ZERO);
            TestCluster.Member restarted = cluster.start(leader.name);
            awaitBlocked(restarted, "max-attempts");
            assertThat(restarted.status().role()).isEqualTo(Role.FAILED);
            assertThat(restarted.node.repair(DEADLINE).get()).isTrue();
            assertThat(evidence(leader.name, 2)).exists();
            cluster.awaitAgreement(IN_SNAPSHOT, IN_LOG);
        }
    }

    @Tag("slow")
    @Test
    void waitsWhileAnotherMemberIsDownOrDamaged() throws Exception {
        try (TestCluster cluster = filled(3)) {
            cluster.stop("n2");
            cluster.stop("n3");
            flipBit("n2", "log");
            Path file = flipBit("n3", "__raft_snapshot_meta");
            TestCluster.Member second = cluster.start("n2");
            awaitBlocked(second, "n3 is not reachable");
            awaitBlocked(cluster.start("n3"), "waiting for a repair");
            assertThat(evidence("n2", 1)).doesNotExist();
            assertThat(evidence("n3", 1)).doesNotExist();

            cluster.stop("n3");
            flipBit(file, 0);
            cluster.start("n3");
            await().atMost(DEADLINE.multipliedBy(2)).until(() -> isRepaired(second, 1));
            cluster.awaitAgreement(IN_SNAPSHOT, IN_LOG);
        }
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"1,lists no other member", "2,no majority"})
    void keepsServingWhereTheOthersAreNoMajority(int size, String reason) throws Exception {
        try (TestCluster cluster = filled(size)) {
            flipBit("n1", "state");
            assertThatThrownBy(cluster.member("n1").node.repair(DEADLINE)::get)
                    .hasCauseInstanceOf(ProposalRejectedException.class)
                    .hasMessageContaining(reason);
            assertThat(directory.resolve("n1/repair")).doesNotExist();
            assertThat(cluster.member("n1").write("more")).isEqualTo(4);
        }
    }

    @Tag("slow")
    @Test
    void continuesAfterACrashAtEachStepOfTheMove() throws Exception {
        policy = RepairSettings.MANUAL;
        try (TestCluster cluster = filled(3)) {
            String victim = cluster.follower().name;
            for (int steps : List.of(1, 2, 3)) {
                cluster.stop(victim);
                Path evidence = Files.createDirectories(evidence(victim, steps));
                for (String name : List.of("log", "snapshots", "member.id").subList(0, steps)) {
                    Files.move(directory.resolve(victim).resolve(name), evidence.resolve(name));
                }
                TestCluster.Member restarted = cluster.start(victim);
                await().atMost(DEADLINE).until(() -> isRepaired(restarted, steps));
                assertThat(restarted.read()).containsExactly(IN_SNAPSHOT, IN_LOG, "last");
                assertThat(evidence(victim, steps + 1)).doesNotExist();
            }
        }
    }

    @Tag("slow")
    @Test
    void leavesParkedMembersAndForeignDirectoriesAlone() throws Exception {
        try (TestCluster cluster = filled(3)) {
            TestCluster.Member parked = cluster.follower();
            parked.ledger.doesNotKnow("new");
            cluster.leader().write("new");
            await().atMost(DEADLINE).until(() -> parked.status().parked() != null);
            assertThatThrownBy(parked.node.repair(DEADLINE)::get).hasMessageContaining("files are intact");

            cluster.stop(parked.name);
            flipBit(parked.name, "log");
            Path id = directory.resolve(parked.name).resolve("member.id");
            String own = Files.readString(id);
            Map<String, String> foreign = Map.of(
                    "node-id=",
                    "node-id=x",
                    "cluster=",
                    "cluster=x",
                    "storage=file",
                    "storage=lmdb",
                    "format=1",
                    "format=9",
                    "disk-id=",
                    "incarnation=");
            for (Map.Entry<String, String> edit : foreign.entrySet()) {
                Files.writeString(id, own.replace(edit.getKey(), edit.getValue()));
                assertThatThrownBy(() -> cluster.start(parked.name), edit.getValue())
                        .isInstanceOf(NodeStartException.class);
            }
            Files.writeString(id, own.replaceAll("disk-id=.*", "disk-id=" + UUID.randomUUID()));
            awaitBlocked(cluster.start(parked.name), "with this data directory");
            assertThat(id.resolveSibling("repair")).doesNotExist();
        }
    }

    @Tag("slow")
    @Test
    void repairsALeaderThatFailStoppedOnADamagedEntry() throws Exception {
        policy = new RepairSettings(true, 3, Duration.ZERO);
        try (TestCluster cluster = filled(3)) {
            TestCluster.Member leader = cluster.leader();
            flipBit(leader.name, "log");
            assertThatThrownBy(leader::logged).hasMessageContaining("damaged");
            await().atMost(DEADLINE.multipliedBy(2)).until(() -> isRepaired(leader, 1));
            assertThat(leader.read()).containsExactly(IN_SNAPSHOT, IN_LOG, "last");
        }
    }

    @Test
    void parsesOrRejectsAnyRequest() {
        long seed = Fuzz.seed();
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        for (int i = 0; i < 5_000; i++) {
            byte[] bytes = new RepairRequest(random.nextBoolean(), random.nextLong(), "disk")
                    .toBytes()
                    .toByteArray();
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            ByteString input = ByteString.copyFrom(bytes, 0, random.nextInt(bytes.length + 1));
            try {
                assertThat(RepairRequest.parse(input).toBytes()).isEqualTo(input);
            } catch (RepairBlockedException rejected) {
                assertThat(rejected).hasMessageContaining("malformed");
            }
        }
    }

    private TestCluster filled(int size) throws Exception {
        TestCluster cluster = TestCluster.of(
                        size, directory, settings -> settings.electionTimeout(TestCluster.PATIENT_ELECTION_TIMEOUT))
                .beforeStart(member -> member.node.configureRepair(policy))
                .startAll();
        cluster.leader().write(IN_SNAPSHOT);
        cluster.awaitAgreement(IN_SNAPSHOT);
        for (TestCluster.Member member : cluster.running()) {
            member.node.snapshot().get();
        }
        cluster.leader().write(IN_LOG);
        cluster.awaitAgreement(IN_LOG);
        cluster.leader().write("last");
        cluster.awaitAgreement("last");
        return cluster;
    }

    private static List<TestCluster.Member> others(TestCluster cluster, String name) {
        return cluster.running().stream()
                .filter(member -> !member.name.equals(name))
                .toList();
    }

    private Path evidence(String member, int attempt) {
        return directory.resolve(member).resolve("repair").resolve(Integer.toString(attempt));
    }

    private boolean isRepaired(TestCluster.Member member, int attempt) {
        return Files.exists(evidence(member.name, attempt).resolve("member.id"))
                && member.status().caughtUp()
                && member.node.pendingRepair() == null;
    }

    private static void awaitBlocked(TestCluster.Member member, String reason) {
        await().atMost(DEADLINE)
                .untilAsserted(() ->
                        assertThat(String.valueOf(member.node.pendingRepair())).contains("BLOCKED", reason));
    }

    private Path flipBit(String member, String name) throws IOException {
        Path dataDir = directory.resolve(member);
        Path file = name.equals("log")
                ? dataDir.resolve("log/0000000000000001.log")
                : Objects.requireNonNull(SnapshotFile.newest(dataDir.resolve("snapshots")))
                        .resolve(name);
        String content = Files.readString(file, StandardCharsets.ISO_8859_1);
        flipBit(
                file,
                switch (name) {
                    case "log" -> content.indexOf(IN_LOG);
                    case "state" -> content.indexOf(IN_SNAPSHOT);
                    default -> 0;
                });
        return file;
    }

    private static void flipBit(Path file, int position) throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            open.seek(position);
            int value = open.read();
            open.seek(position);
            open.write(value ^ 1);
        }
    }
}
