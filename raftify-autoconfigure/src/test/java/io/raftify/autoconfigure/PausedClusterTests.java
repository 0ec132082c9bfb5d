package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftify.actuate.RaftHealthIndicator;
import io.raftify.annotation.CommandContext;
import io.raftify.annotation.LeaderEffect;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.leadership.LeaderOnly;
import io.raftify.node.PeerStatus;
import io.raftify.node.ProposalRejectedException;
import io.raftify.seam.InternalNode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.annotation.Import;
import org.springframework.util.FileSystemUtils;

/** What waits after a restore or a recovery, and how the pause ends. */
class PausedClusterTests {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String RESTORE = "raftify.backup.restore=by-hand.zip";
    private static final List<String> ALL = List.of("n1", "n2", "n3");

    @TempDir
    Path directory;

    static class Alarms {

        @ReplicatedState
        private final Set<String> fired = new TreeSet<>();

        @ReplicatedCommand("alarms.set")
        public void set(CommandContext context) {
            context.schedule("alarms.fire", "once", Duration.ZERO);
            context.schedule("alarms.send", "effect", Duration.ZERO);
        }

        @ReplicatedCommand("alarms.reset")
        public void reset() {
            fired.clear();
        }

        @ReplicatedTimer("alarms.fire")
        void fire(String key) {
            fired.add(key);
        }

        @ReplicatedTimer(value = "alarms.repeat", fixedRate = "1s")
        void repeat() {
            fired.add("recurring");
        }

        @ReplicatedQuery
        public Set<String> fired() {
            return new TreeSet<>(fired);
        }
    }

    static class Sender {

        private final Set<String> done = ConcurrentHashMap.newKeySet();

        @LeaderOnly
        public void run() {
            done.add("job");
        }

        @LeaderEffect("alarms.send")
        public void send(String key) {
            done.add(key);
        }

        public Set<String> done() {
            return Set.copyOf(done);
        }
    }

    @EnableAutoConfiguration
    @Import({Alarms.class, Sender.class})
    static class Application {}

    @Test
    @Tag("extended")
    void restoredMemberIsNotReadyAndRunsNoTasksUntilItIsResumed() throws IOException {
        try (Members members = restored(1)) {
            setAlarms(members, "n1");
            assertWaiting(members);

            InternalNode node = members.bean("n1", InternalNode.class);
            assertThat(health(members, "n1").getDetails().get("reason"))
                    .asString()
                    .contains("raftify resume", "raftify.backup.resume=" + node.clusterId());
            assertThat(node.operatorWarnings()).containsKey("paused");
            assertThat(node.snapshotForBackup()).succeedsWithin(TIMEOUT);

            assertThat(node.resume(false, TIMEOUT)).succeedsWithin(TIMEOUT).isEqualTo(true);

            assertRunning(members);
            assertThat(node.resume(false, TIMEOUT)).succeedsWithin(TIMEOUT).isEqualTo(false);
        }
    }

    @Test
    @Tag("extended")
    void onlyVoterOfABackupRunsNoTasksBeforeItsRecovery() throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(backUp().resolve("by-hand.zip"))) {
            FileSystemUtils.copyRecursively(zip.getPath("/"), directory.resolve("unpacked/n1"));
        }
        try (Members members = new Members(
                        1, directory.resolve("unpacked"), Application.class, "spring.grpc.server.enabled=false")
                .start()) {
            InternalNode node = members.bean("n1", InternalNode.class);
            setAlarms(members, "n1");
            assertWaiting(members);
            assertThat(node.resume(false, TIMEOUT))
                    .failsWithin(TIMEOUT)
                    .withThrowableThat()
                    .withMessageContaining("raftify recover");

            node.recover().join();
            assertWaiting(members);

            assertThat(node.resume(false, TIMEOUT)).succeedsWithin(TIMEOUT).isEqualTo(true);
            assertRunning(members);
        }
    }

    @Test
    @Tag("slow")
    void restartKeepsThePauseUnlessThePropertyNamesThisCluster() throws IOException {
        try (Members members = restored(1)) {
            setAlarms(members, "n1");
            String clusterId = members.bean("n1", InternalNode.class).clusterId();

            restart(members, "n1");
            assertWaiting(members);

            restart(members, "n1", "raftify.backup.resume=an-earlier-cluster");
            assertWaiting(members);
            assertThat(members.bean("n1", InternalNode.class).warnings().get("paused"))
                    .contains("names another cluster: an-earlier-cluster");

            restart(members, "n1", "raftify.backup.resume=" + clusterId);
            assertRunning(members);

            restart(members, "n1");
            assertThat(health(members, "n1").getStatus()).isEqualTo(Status.UP);
        }
    }

    @Test
    @Tag("slow")
    void everyMemberKeepsThePauseThroughFaultsAndLearnsOfItsEnd() throws IOException {
        try (Members members = restored(3)) {
            setAlarms(members, "n2");
            assertWaiting(members);

            members.stop("n1");
            assertWaiting(members);

            FileSystemUtils.deleteRecursively(directory.resolve("n1"));
            members.start("n1");
            awaitVoters(members);
            assertWaiting(members);

            members.stop("n3");
            String follower = members.follower();
            assertThat(members.bean(follower, InternalNode.class).resume(false, TIMEOUT))
                    .succeedsWithin(TIMEOUT);
            assertThat(members.ids())
                    .noneMatch(id -> members.bean(id, InternalNode.class).isPaused());
            assertRunning(members);

            // The member that was down gets the end from a follower or from the leader.
            members.stop(follower);
            members.start("n3");
            patiently().until(() -> health(members, "n3").getStatus().equals(Status.UP));
        }
    }

    @Test
    @Tag("slow")
    void minorityDoesNotResume() throws IOException {
        try (Members members = restored(3)) {
            members.stop("n2");
            members.stop("n3");
            InternalNode node = members.bean("n1", InternalNode.class);

            assertThatThrownBy(() -> node.resume(true, Duration.ofSeconds(2)).join())
                    .hasCauseInstanceOf(ProposalRejectedException.class)
                    .hasMessageContaining("does not reach a majority");

            assertThat(node.isPaused()).isTrue();
        }
    }

    @Test
    @Tag("slow")
    void eachRecoveryPausesAgainDespiteAForgottenProperty() throws IOException {
        try (Members members = restored(3)) {
            String resume = "raftify.backup.resume="
                    + members.bean("n1", InternalNode.class).clusterId();
            restart(members, "n3", resume);
            patiently().until(() -> !members.bean("n1", InternalNode.class).isPaused());
            members.awaitReady("n3");
            members.stop("n1");
            members.stop("n2");
            restart(members, "n3", resume);

            patiently()
                    .ignoreExceptions()
                    .untilAsserted(() ->
                            members.bean("n3", InternalNode.class).recover().join());

            setAlarms(members, "n3");
            assertWaiting(members);
        }
    }

    @Test
    @Tag("extended")
    void newClusterIsNotPaused() {
        try (Members members = members(1).start()) {
            setAlarms(members, "n1");

            assertRunning(members);
            assertThat(members.bean("n1", InternalNode.class).resume(false, TIMEOUT))
                    .succeedsWithin(TIMEOUT)
                    .isEqualTo(false);
        }
    }

    @Test
    void removedPropertyFailsTheStartWithItsStep() {
        try (Members members = members(1)) {
            assertThatThrownBy(() -> restart(members, "n1", "raftify.timers.paused=true"))
                    .hasStackTraceContaining("raftify.timers.paused=true was removed");
        }
    }

    private static void setAlarms(Members members, String id) {
        Alarms alarms = members.bean(id, Alarms.class);
        alarms.reset();
        alarms.set(null);
    }

    private static void assertWaiting(Members members) {
        String leader = members.leader();
        Sender sender = members.bean(leader, Sender.class);
        sender.run();
        patiently()
                .during(Duration.ofSeconds(2))
                .until(() -> members.bean(leader, Alarms.class).fired().isEmpty()
                        && sender.done().isEmpty());
        for (String id : members.ids()) {
            members.awaitReady(id);
            assertThat(health(members, id).getStatus()).isEqualTo(Status.OUT_OF_SERVICE);
            assertThat(readyGauge(members, id)).isZero();
        }
    }

    private static void assertRunning(Members members) {
        patiently().untilAsserted(() -> {
            String leader = members.leader();
            members.bean(leader, Sender.class).run();
            assertThat(members.bean(leader, Alarms.class).fired()).containsExactly("once", "recurring");
            assertThat(members.bean(leader, Sender.class).done()).containsExactlyInAnyOrder("effect", "job");
            for (String id : members.ids()) {
                assertThat(health(members, id).getStatus()).isEqualTo(Status.UP);
                assertThat(readyGauge(members, id)).isOne();
                assertThat(members.bean(id, InternalNode.class).warnings()).doesNotContainKey("paused");
            }
        });
    }

    private static Health health(Members members, String id) {
        return members.bean(id, RaftHealthIndicator.class).health();
    }

    private static double readyGauge(Members members, String id) {
        return members.bean(id, MeterRegistry.class)
                .get("raftify.ready")
                .gauge()
                .value();
    }

    /** Returns the location. */
    private Path backUp() throws IOException {
        Path location = Files.createDirectories(directory.resolve("backups"));
        try (Members lost = new Members(
                        1, directory.resolve("lost"), Application.class, "spring.grpc.server.enabled=false");
                OutputStream out = Files.newOutputStream(location.resolve("by-hand.zip"))) {
            lost.start().bean("n1", Alarms.class).reset();
            InternalNode node = lost.bean("n1", InternalNode.class);
            node.snapshot().join();
            node.backUp(out);
        }
        return location;
    }

    /** Starts a cluster from the backup of a member that is lost. */
    private Members restored(int size) throws IOException {
        Path location = backUp();
        Members members = members(size);
        ALL.forEach(id -> members.with(id, List.of(RESTORE, "raftify.backup.location=" + location)));
        awaitVoters(members.start());
        return members;
    }

    private static void awaitVoters(Members members) {
        for (String id : members.ids()) {
            members.awaitReady(id);
            patiently()
                    .untilAsserted(() -> assertThat(members.status(id).peers())
                            .hasSize(members.ids().size() - 1)
                            .allMatch(PeerStatus::voter));
        }
    }

    private Members members(int size) {
        return new Members(size, directory, Application.class, "spring.grpc.server.enabled=false");
    }

    private static void restart(Members members, String id, String... properties) {
        members.stop(id);
        members.with(id, List.of(properties));
        members.start(id);
    }

    private static ConditionFactory patiently() {
        return await().atMost(TIMEOUT);
    }
}
