package io.raftify.member;

import static io.raftify.member.TestCluster.DEADLINE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.raftify.node.NodeStatus;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeSettings;
import io.raftify.storage.SmallDisk;
import io.raftify.testing.Processes;
import io.raftify.testing.QuickStart;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A follower falls behind by more than its volume holds beside a snapshot, and recovers without an operator. The heap state has 24 MB, and
 * each volume 300 MB. The tests are skipped without the right to mount a file system.
 */
@NullMarked
@Tag("slow")
@Timeout(300)
@EnabledOnOs(OS.LINUX)
class BacklogOnSmallDisksTests {

    private static final List<String> NAMES = List.of("n1", "n2", "n3");
    private static final int VOLUME_MEGABYTES = 300;
    private static final long HEAP_BYTES = 24_000_000;
    private static final int COMMAND_BYTES = 500_000;
    private static final int COMMANDS = 600;
    private static final Duration RECOVERY = Duration.ofSeconds(10);
    private static final String WARNING = "snapshotDoesNotFit";

    @TempDir
    Path directory;

    private final List<SmallDisk> volumes = new ArrayList<>();

    @BeforeEach
    void mountVolumes() throws Exception {
        for (String name : NAMES) {
            volumes.add(SmallDisk.mount(directory.resolve(name), VOLUME_MEGABYTES));
        }
    }

    @AfterEach
    void unmountVolumes() {
        assertAll(volumes.stream().map(volume -> volume::close));
    }

    @Test
    void followerRecoversAfterALongQuery() {
        AfterLongQuery.recover(directory, settings -> {});
    }

    @Test
    void followerWithoutAReserveRecovers() {
        AfterLongQuery.recover(directory, settings -> settings.minFreeSpace(0));
    }

    /** All three members share the heap. */
    @ParameterizedTest
    @ValueSource(strings = {"-Xmx128m", "-Xmx256m"})
    void backlogStaysOutOfASmallHeap(String heap) throws Exception {
        List<String> options = QuickStart.options(heap, "-XX:+ExitOnOutOfMemoryError");

        String output = Processes.run(
                        Processes.java(options, AfterLongQuery.class, List.of(directory)), Duration.ofMinutes(4))
                .successfully();

        assertThat(output).contains("recovered");
    }

    @Test
    void followerWithoutASnapshotRecovers() {
        try (PacedCluster cluster = new PacedCluster(directory, settings -> {})) {
            NAMES.forEach(name -> cluster.state(name).holds(HEAP_BYTES, 0));
            fallBehind(cluster);
            assertThat(cluster.member("n3").status().snapshotIndex()).isZero();

            assertAllRecover(cluster);
        }
    }

    @Test
    void followerRecoversAfterTheStateHasDoubledDuringItsBacklog() {
        try (PacedCluster cluster = withSnapshots(directory, settings -> {})) {
            NAMES.forEach(name -> cluster.state(name).holds(HEAP_BYTES, HEAP_BYTES / COMMANDS));
            fallBehind(cluster);

            assertAllRecover(cluster);
        }
    }

    @Test
    void followerStaysHeldBackAfterARestart() {
        // The leader has an ample disk and keeps its log, so it offers entries and no snapshot.
        try (PacedCluster cluster = withSnapshots(directory, this::onlyN3HasASmallDisk)) {
            fallBehind(cluster);
            long stored = cluster.member("n3").status().lastIndex();
            assertThat(stored).isLessThan(COMMANDS / 2);
            cluster.members().cut("n3");
            // Otherwise the member would apply its backlog, and compact its log, while it stops.
            cluster.state("n3").failsSnapshots(true);
            cluster.stop("n3");
            cluster.members().heal();

            cluster.start("n3", new PacedStateMachine().holds(HEAP_BYTES, 0).stopsAfter(0));

            await().atMost(DEADLINE).until(() -> cluster.member("n3").status().leaderId() != null);
            await().during(Duration.ofSeconds(3))
                    .until(() -> cluster.member("n3").status().lastIndex() == stored);
            assertAllRecover(cluster);
        }
    }

    @Test
    void allMembersServeAfterBothFollowersWereSlow() {
        try (PacedCluster cluster = withSnapshots(directory, settings -> {})) {
            cluster.state("n2").stopsAfter(1);
            cluster.state("n3").stopsAfter(1);
            CompletableFuture<byte[]> waiting = callUntilOneWaits(cluster);

            assertAllRecover(cluster);

            assertThat(waiting).succeedsWithin(RECOVERY);
            cluster.callDespiteFullDisks("n1", COMMANDS / 2, COMMAND_BYTES);
            assertAllRecover(cluster);
        }
    }

    @Test
    void followerGivesTheSpaceOfItsLogToTheLeadersSnapshot() throws Exception {
        try (PacedCluster cluster = withSnapshots(directory, settings -> settings.minFreeSpace(8 << 20))) {
            cluster.call("n1", 60, 1, COMMAND_BYTES, DEADLINE);
            cluster.assertAllCatchUp();
            long snapshot = cluster.member("n3").node.snapshot().join();
            cluster.members().cut("n3");
            // This is more than the reserve, so no shortage compacts the log.
            volumes.get(2).leave(16 << 20);
            compactTheLeadersLog(cluster);
            assertThat(cluster.member("n3").status().firstIndex()).isLessThan(snapshot - 50);

            cluster.members().heal();

            assertAllRecover(cluster);
        }
    }

    @Test
    void followerSaysHowMuchSpaceItsSnapshotNeedsAndContinuesOnceThatIsAdded() throws Exception {
        try (PacedCluster cluster = withSnapshots(directory, settings -> {})) {
            RaftNode follower = cluster.member("n3").node;
            cluster.state("n3").stopsAfter(1);
            cluster.call("n1", 60, 1, COMMAND_BYTES, DEADLINE);
            await().atMost(DEADLINE)
                    .until(() -> follower.status().lastIndex()
                            == cluster.member("n1").status().lastIndex());
            assertThat(follower.warnings()).doesNotContainKey(WARNING);
            volumes.get(2).leave(30 << 20);

            cluster.assertAllCatchUp();

            await().atMost(DEADLINE).until(() -> follower.status().snapshotFailures() > 0);
            await().atMost(DEADLINE)
                    .untilAsserted(() -> assertThat(follower.warnings().get(WARNING))
                            .containsPattern("snapshot of n3 does not fit .* It has (29|30) MiB"));
            Matcher needs = Pattern.compile("needs up to (\\d+) MiB")
                    .matcher(follower.warnings().get(WARNING));
            assertThat(needs.find()).isTrue();
            long snapshot = follower.status().snapshotIndex();

            volumes.get(2).resize(VOLUME_MEGABYTES + Long.parseLong(needs.group(1)) - 29);

            await().atMost(RECOVERY).until(() -> follower.status().snapshotIndex() > snapshot);
            assertAllRecover(cluster);
        }
    }

    private void onlyN3HasASmallDisk(RaftNodeSettings.Builder settings) {
        String name = settings.build().nodeId();
        if (!name.equals("n3")) {
            settings.dataDir(directory.resolve("ample-" + name)).snapshotBytes(1L << 30);
        }
    }

    private static PacedCluster withSnapshots(Path directory, Consumer<RaftNodeSettings.Builder> settings) {
        PacedCluster cluster = new PacedCluster(directory, settings);
        NAMES.forEach(name -> cluster.state(name).holds(HEAP_BYTES, 0));
        cluster.call("n1", 1, 1);
        cluster.assertAllCatchUp();
        NAMES.forEach(name -> cluster.member(name).node.snapshot().join());
        return cluster;
    }

    private static void fallBehind(PacedCluster cluster) {
        cluster.state("n3").stopsAfter(cluster.state("n3").commands());
        cluster.callDespiteFullDisks("n1", COMMANDS, COMMAND_BYTES);
        cluster.assertBehind("n3");
    }

    /** Returns the first call that has not ended after three seconds. */
    private static CompletableFuture<byte[]> callUntilOneWaits(PacedCluster cluster) {
        for (int i = 0; i < COMMANDS; i++) {
            CompletableFuture<byte[]> call = cluster.begin("n1", COMMAND_BYTES);
            call.copy().completeOnTimeout(new byte[0], 3, TimeUnit.SECONDS).join();
            if (!call.isDone()) {
                return call;
            }
        }
        throw new AssertionError("The followers have stored more commands than their volumes hold.");
    }

    private static void compactTheLeadersLog(PacedCluster cluster) {
        cluster.call("n1", 1, 10);
        RaftNode leader = cluster.member("n1").node;
        await().atMost(DEADLINE)
                .until(() -> leader.snapshot().join() < leader.status().firstIndex());
    }

    private static void assertAllRecover(PacedCluster cluster) {
        cluster.assertAllCatchUp();
        await().atMost(RECOVERY).untilAsserted(() -> {
            for (String name : NAMES) {
                NodeStatus status = cluster.member(name).status();
                assertThat(status.failure()).as("the failure of %s", name).isNull();
                assertThat(status.storage().full()).as("the disk of %s", name).isNull();
                assertThat(status.caughtUp()).as("whether %s is ready", name).isTrue();
                assertThat(cluster.member(name).node.warnings()).doesNotContainKey(WARNING);
            }
        });
        for (String name : NAMES) {
            cluster.callDespiteFullDisks(name, 1, 1);
            cluster.assertServes(name, RECOVERY);
        }
    }

    /** The scenario of a long query, which can also run in a JVM of its own. */
    static final class AfterLongQuery {

        private AfterLongQuery() {}

        public static void main(String[] arguments) {
            recover(Path.of(arguments[0]), settings -> {});
            System.out.println("recovered");
        }

        static void recover(Path directory, Consumer<RaftNodeSettings.Builder> settings) {
            try (PacedCluster cluster = withSnapshots(directory, settings)) {
                fallBehind(cluster);
                assertAllRecover(cluster);
            }
        }
    }
}
