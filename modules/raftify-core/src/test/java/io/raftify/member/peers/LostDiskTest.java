package io.raftify.member.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftify.member.TestCluster;
import io.raftify.member.wire.KnownDisks.Recovery;
import io.raftify.node.NodeStartException;
import io.raftify.node.ReadUnavailableException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members whose data directory is gone, and that come back under their old names. */
@Tag("extended")
@Timeout(180)
class LostDiskTest {

    private static final Duration QUICK_ELECTION_TIMEOUT = Duration.ofMillis(300);

    @TempDir
    Path directory;

    @Tag("slow")
    @Test
    void a_member_that_lost_its_disk_helps_nobody_to_lead_who_lacks_what_it_had_acknowledged() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, directory).startAll()) {
            awaitAllHaveMet(cluster);
            TestCluster.Member leader = cluster.leader();
            List<String> followers = cluster.names().stream()
                    .filter(name -> !name.equals(leader.name))
                    .toList();
            String behind = followers.get(0);
            String wiped = followers.get(1);
            cluster.stop(behind);
            leader.write("acknowledged by " + leader.name + " and " + wiped);
            cluster.stop(wiped);
            cluster.stop(leader.name);
            cluster.wipe(wiped);

            cluster.start(behind);
            cluster.start(wiped);

            await().atMost(TestCluster.DEADLINE).until(() -> stage(cluster, wiped) == Recovery.ASKING);
            await().during(TestCluster.ELECTION_TIMEOUT.multipliedBy(5))
                    .atMost(TestCluster.DEADLINE)
                    .until(() -> cluster.running().stream()
                            .noneMatch(member -> member.status().leading()));

            cluster.start(leader.name);
            cluster.awaitAgreement("acknowledged by " + leader.name + " and " + wiped);
            await().atMost(TestCluster.DEADLINE).until(() -> stage(cluster, wiped) == Recovery.DONE);
        }
    }

    @Test
    void a_member_that_lost_its_disk_catches_up_from_the_others_and_then_votes_again() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, directory, settings -> settings.snapshotEntries(20))
                .startAll()) {
            awaitAllHaveMet(cluster);
            String wiped = cluster.follower().name;
            for (int i = 0; i < 100; i++) {
                cluster.leader().write("line-" + i);
            }
            cluster.stop(wiped);
            cluster.wipe(wiped);

            cluster.start(wiped);

            await().atMost(TestCluster.DEADLINE).until(() -> stage(cluster, wiped) == Recovery.DONE);
            cluster.awaitAgreement("line-0", "line-99");
            cluster.stop(cluster.names().stream()
                    .filter(name -> !name.equals(wiped))
                    .findFirst()
                    .orElseThrow());
            cluster.member(wiped).write("with its vote");
            cluster.awaitAgreement("line-99", "with its vote");
        }
    }

    @Test
    void what_it_knows_of_its_loss_survives_a_restart_in_the_middle() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, directory).startAll()) {
            awaitAllHaveMet(cluster);
            cluster.leader().write("a");
            String wiped = cluster.follower().name;
            cluster.stop(wiped);
            cluster.wipe(wiped);
            String away = cluster.follower().name;
            cluster.stop(away);

            cluster.start(wiped);
            await().atMost(TestCluster.DEADLINE).until(() -> stage(cluster, wiped) == Recovery.ASKING);
            cluster.stop(wiped);
            cluster.start(wiped);

            assertThat(stage(cluster, wiped)).isEqualTo(Recovery.ASKING);
            cluster.start(away);
            cluster.awaitAgreement("a");
            await().atMost(TestCluster.DEADLINE).until(() -> stage(cluster, wiped) == Recovery.DONE);
        }
    }

    @Test
    void two_members_that_lost_their_disks_begin_no_second_cluster_while_the_third_is_away() {
        try (TestCluster cluster = quick().startAll()) {
            awaitAllHaveMet(cluster);
            cluster.leader().write("acknowledged");
            cluster.awaitAgreement("acknowledged");
            cluster.names().forEach(cluster::stop);
            cluster.wipe("n2");
            cluster.wipe("n3");

            cluster.start("n2");
            cluster.start("n3");

            staysWithoutLeader(cluster);
            answersNobody(cluster);

            cluster.start("n1");

            await().atMost(TestCluster.DEADLINE)
                    .until(() -> stage(cluster, "n2") == Recovery.CATCHING_UP
                            && stage(cluster, "n3") == Recovery.CATCHING_UP);
            answersNobody(cluster);
            assertThat(cluster.member("n1").logged())
                    .as("the log of the member that kept its disk")
                    .anySatisfy(entry -> assertThat(entry).contains("acknowledged"));
        }
    }

    @Test
    void new_members_wait_until_all_were_heard_and_then_need_a_majority_alone() {
        try (TestCluster cluster = quick()) {
            cluster.start("n1");
            cluster.start("n2");

            staysWithoutLeader(cluster);

            cluster.start("n3");
            cluster.leader().write("a");
            cluster.awaitAgreement("a");
            cluster.stop("n3");
            cluster.leader().write("b");
            cluster.stop("n1");
            cluster.start("n1");
            cluster.leader().write("c");
            cluster.awaitAgreement("a", "b", "c");
        }
    }

    @Test
    void a_member_whose_directory_is_deleted_under_it_takes_no_more_part_and_comes_back_from_the_others()
            throws Exception {
        try (TestCluster cluster = quick().startAll()) {
            awaitAllHaveMet(cluster);
            cluster.leader().write("before");
            cluster.awaitAgreement("before");
            TestCluster.Member follower = cluster.follower();

            FileUtils.deleteDirectory(directory.resolve(follower.name).toFile());

            await().atMost(TestCluster.DEADLINE).until(() -> follower.status().failure() != null);
            assertThat(follower.status().failure())
                    .contains("were deleted, moved or replaced")
                    .contains(directory.resolve(follower.name).toString());
            cluster.stop(follower.name);
            cluster.leader().write("meanwhile");
            cluster.start(follower.name);
            await().atMost(TestCluster.DEADLINE).until(() -> stage(cluster, follower.name) == Recovery.DONE);
            cluster.awaitAgreement("before", "meanwhile");
        }
    }

    @Test
    void a_member_whose_snapshot_is_deleted_under_it_takes_no_more_part_and_does_not_start_without_it()
            throws Exception {
        try (TestCluster cluster = TestCluster.of(1, directory).startAll()) {
            TestCluster.Member member = cluster.leader();
            for (int i = 0; i < 3; i++) {
                member.write("line-" + i);
                member.node.snapshot().get(20, TimeUnit.SECONDS);
            }
            await().atMost(TestCluster.DEADLINE)
                    .until(() -> member.store().log().getFirstLogIndex() > 1);

            FileUtils.deleteDirectory(directory.resolve("n1/snapshots").toFile());

            await().atMost(TestCluster.DEADLINE).until(() -> member.status().failure() != null);
            assertThat(member.status().failure()).contains("The snapshot in").contains("was deleted or moved");
            cluster.stop("n1");
            assertThatThrownBy(() -> cluster.start("n1"))
                    .isInstanceOf(NodeStartException.class)
                    .hasMessageContaining("snapshot");
        }
    }

    private TestCluster quick() {
        return TestCluster.of(3, directory, settings -> settings.electionTimeout(QUICK_ELECTION_TIMEOUT));
    }

    private static void staysWithoutLeader(TestCluster cluster) {
        await().during(QUICK_ELECTION_TIMEOUT.multipliedBy(4))
                .atMost(TestCluster.DEADLINE)
                .until(() -> cluster.running().stream()
                        .allMatch(member ->
                                member.status().term() == 0 && !member.status().leading()));
    }

    private static void answersNobody(TestCluster cluster) {
        assertThat(cluster.running())
                .allSatisfy(member -> assertThatThrownBy(() ->
                                member.node.readIndex(QUICK_ELECTION_TIMEOUT).join())
                        .cause()
                        .isInstanceOf(ReadUnavailableException.class));
    }

    private static Recovery stage(TestCluster cluster, String member) {
        return DiskIdentity.stored(cluster.member(member).store()).getRecovery();
    }

    private static void awaitAllHaveMet(TestCluster cluster) {
        await().alias("all members know each other's disks")
                .atMost(TestCluster.DEADLINE)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> cluster.running().stream()
                        .allMatch(member -> cluster.names().stream()
                                .filter(other -> !other.equals(member.name))
                                .allMatch(DiskIdentity.stored(member.store()).getPeersMap()::containsKey)));
    }
}
