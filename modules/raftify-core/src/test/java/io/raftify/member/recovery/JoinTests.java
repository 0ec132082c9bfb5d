package io.raftify.member.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.member.LoggedWarnings;
import io.raftify.member.TestCluster;
import io.raftify.member.peers.DiskIdentity;
import io.raftify.node.ClusterChange;
import io.raftify.node.RaftNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** New members that join a cluster, or find none. */
@Tag("slow")
@Timeout(180)
class JoinTests {

    @TempDir
    Path directory;

    private final AtomicBoolean join = new AtomicBoolean();

    @Test
    void membersThatAllWaitToJoinWarnAndCreateNoCluster() {
        join.set(true);
        try (LoggedWarnings log = new LoggedWarnings(FounderGuard.class);
                TestCluster cluster = cluster()) {
            cluster.names().forEach(cluster::start);

            await().atMost(TestCluster.DEADLINE).until(() -> log.lines().size() == 3);
            assertThat(log.lines()).allSatisfy(line -> assertThat(line).contains("raftify.cluster.join=false"));
            assertThat(cluster.running()).allSatisfy(member -> {
                assertThat(member.node.warnings().get("noCluster")).contains("raftify.cluster.join=false");
                assertThat(member.status().term()).isZero();
            });

            cluster.names().forEach(cluster::stop);
            join.set(false);
            cluster.startAll().leader().write("a");
            assertThat(cluster.running())
                    .allSatisfy(member -> assertThat(member.node.warnings()).doesNotContainKey("noCluster"));
        }
    }

    @Test
    void theSettingCanStayThroughRestartsAndTheLossOfADisk() {
        try (TestCluster cluster = cluster().startAll()) {
            cluster.leader().write("a");
            cluster.awaitAgreement("a");
            cluster.names().forEach(cluster::stop);
            cluster.wipe("n1");
            join.set(true);

            cluster.startAll().member("n1").write("b");

            cluster.awaitAgreement("a", "b");
            assertThat(cluster.running())
                    .allSatisfy(member -> assertThat(member.node.warnings()).doesNotContainKey("noCluster"));
        }
    }

    /** Its peers still know its former disk, so it also rejoins. */
    @Test
    void aMemberThatRestartsEmptyRightAfterItsRemovalAsksToBeAdded() throws Exception {
        try (TestCluster cluster = cluster().startAll()) {
            cluster.leader().write("a");
            RaftNode n1 = cluster.member("n1").node;
            cluster.stop("n3");
            cluster.wipe("n3");
            n1.change(ClusterChange.remove("n3"), TestCluster.DEADLINE).get(1, TimeUnit.MINUTES);

            TestCluster.Member outside = cluster.start("n3");

            await().atMost(TestCluster.DEADLINE)
                    .until(() -> outside.node.warnings().containsKey("notAMember"));
            await().during(Duration.ofSeconds(1))
                    .until(() -> outside.node.warnings().containsKey("notAMember"));
            n1.change(ClusterChange.add("n3", cluster.address("n3")), TestCluster.DEADLINE)
                    .get(1, TimeUnit.MINUTES);
            cluster.awaitAgreement("a");
            await().atMost(TestCluster.DEADLINE)
                    .until(() -> outside.node.warnings().isEmpty());
        }
    }

    @Test
    void overlappingLearnersCatchUpWhileAVoterIsDown() throws Exception {
        try (TestCluster cluster = cluster().startAll()) {
            cluster.leader().write("a");
            cluster.stop("n3");
            List<String> added = List.of("n4", "n5", "n6", "n7");
            added.forEach(cluster::list);
            added.forEach(cluster::start);

            for (String name : added) {
                cluster.member("n1")
                        .node
                        .change(ClusterChange.addLearner(name, cluster.address(name)), TestCluster.DEADLINE)
                        .get(1, TimeUnit.MINUTES);
            }

            cluster.awaitAgreement("a");
        }
    }

    @Test
    void aJoiningMemberIsNotToldToJoin() {
        join.set(true);
        try (LoggedWarnings log = new LoggedWarnings(DiskIdentity.class);
                TestCluster cluster = cluster()) {
            cluster.start("n3");

            await().atMost(TestCluster.DEADLINE).until(() -> !log.lines().isEmpty());
            assertThat(log.lines().get(0)).contains("n1, n2").doesNotContain("join=true", "raftify add");
        }
    }

    private TestCluster cluster() {
        return TestCluster.of(3, directory, settings -> settings.join(join.get()));
    }
}
