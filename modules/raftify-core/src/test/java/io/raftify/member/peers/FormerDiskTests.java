package io.raftify.member.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.member.TestCluster;
import io.raftify.member.wire.KnownDisks;
import io.raftify.member.wire.KnownDisks.Recovery;
import io.raftify.node.ClusterChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members that restart on a data directory that another one has replaced in the meantime. */
@Timeout(180)
class FormerDiskTests {

    @TempDir
    Path directory;

    @Tag("extended")
    @Test
    void anEarlierReplacementDoesNotElectALeaderThatLacksAnAcknowledgedCommand() throws IOException {
        try (TestCluster cluster = TestCluster.of(3, directory).startAll()) {
            replaceDisk(cluster, "n3", "A");
            replaceDisk(cluster, "n3", "B");
            cluster.stop("n2");
            cluster.member("n1").write("X");
            cluster.stop("n1");
            cluster.stop("n3");
            swap("n3", "C", "B");

            cluster.start("n2");
            cluster.start("n3");

            await().atMost(TestCluster.DEADLINE)
                    .until(() -> stage(cluster, "n3") == Recovery.ASKING || hasLeader(cluster));
            assertThat(hasLeader(cluster)).as("a leader without X").isFalse();
            cluster.start("n1");
            cluster.awaitAgreement("X");
            awaitRejoined(cluster, "n3");
            cluster.stop("n1");
            cluster.member("n3").write("Y");
            assertThat(cluster.member("n2").read()).containsExactly("X", "Y");
        }
    }

    @Tag("slow")
    @Test
    void aFormerDiskDoesNotMakeTheOthersRejoinWhoseDisksWereReplacedAfterIt() throws IOException {
        try (TestCluster cluster = TestCluster.of(3, directory).startAll()) {
            for (String member : List.of("n1", "n2", "n3")) {
                replaceDisk(cluster, member, member + "-first");
                cluster.member(member).write("after " + member);
            }
            KnownDisks before = disks(cluster, "n2");
            cluster.stop("n1");
            swap("n1", "n1-second", "n1-first");

            cluster.start("n1");

            awaitRejoined(cluster, "n1");
            cluster.awaitAgreement("after n1", "after n2", "after n3");
            assertThat(disks(cluster, "n2").getFloor()).isEqualTo(before.getFloor());
            cluster.stop("n3");
            cluster.member("n1").write("with its vote");
        }
    }

    @Tag("slow")
    @Test
    void aFormerDiskThatNamesNoOtherVoterStopsInsteadOfLeadingAlone() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, directory).startAll()) {
            change(cluster, ClusterChange.demote("n1"));
            change(cluster, ClusterChange.demote("n2"));
            cluster.stop("n3");
            FileUtils.copyDirectory(
                    directory.resolve("n3").toFile(), directory.resolve("alone").toFile());
            cluster.start("n3");
            change(cluster, ClusterChange.promote("n1"));
            change(cluster, ClusterChange.promote("n2"));
            replaceDisk(cluster, "n3", "first");
            cluster.stop("n3");
            swap("n3", "second", "alone");

            TestCluster.Member former = cluster.start("n3");

            await().atMost(TestCluster.DEADLINE).until(() -> former.status().failure() != null);
            assertThat(former.status().failure()).contains("names no other voter");
            cluster.member("n1").write("the others go on");
        }
    }

    private static void change(TestCluster cluster, ClusterChange change) throws Exception {
        cluster.member("n3").node.change(change, TestCluster.DEADLINE).get(1, TimeUnit.MINUTES);
    }

    /** Restarts the member on an empty directory, and keeps the current one under another name. */
    private void replaceDisk(TestCluster cluster, String member, String keptAs) throws IOException {
        cluster.stop(member);
        Files.move(directory.resolve(member), directory.resolve(keptAs));
        cluster.start(member);
        awaitRejoined(cluster, member);
    }

    private void swap(String member, String keptAs, String returning) throws IOException {
        Files.move(directory.resolve(member), directory.resolve(keptAs));
        Files.move(directory.resolve(returning), directory.resolve(member));
    }

    private static void awaitRejoined(TestCluster cluster, String member) {
        await().atMost(TestCluster.DEADLINE).until(() -> stage(cluster, member) == Recovery.DONE);
    }

    private static boolean hasLeader(TestCluster cluster) {
        return cluster.running().stream().anyMatch(member -> member.status().leading());
    }

    private static Recovery stage(TestCluster cluster, String member) {
        return disks(cluster, member).getRecovery();
    }

    private static KnownDisks disks(TestCluster cluster, String member) {
        return DiskIdentity.stored(cluster.member(member).store());
    }
}
