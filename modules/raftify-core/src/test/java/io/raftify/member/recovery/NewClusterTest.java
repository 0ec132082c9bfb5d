package io.raftify.member.recovery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftify.member.TestCluster;
import io.raftify.member.TestCluster.Member;
import io.raftify.node.ClusterChange;
import io.raftify.node.ProposalRejectedException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The worst day: a majority is gone, or a backup is all there is. */
class NewClusterTest {

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @TempDir
    Path directory;

    private static void recover(Member member) throws Exception {
        member.node.recover().get(30, TimeUnit.SECONDS);
    }

    private static void add(TestCluster cluster, Member asked, String nodeId, Duration timeout) throws Exception {
        asked.node
                .change(ClusterChange.add(nodeId, cluster.address(nodeId)), timeout)
                .get(40, TimeUnit.SECONDS);
    }

    private static void unpack(Path backup, Path dataDir) throws Exception {
        try (InputStream file = Files.newInputStream(backup);
                ZipInputStream zip = new ZipInputStream(file)) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path target = dataDir.resolve(entry.getName());
                Files.createDirectories(target.getParent());
                Files.copy(zip, target);
            }
        }
    }

    @Tag("slow")
    @Test
    void the_member_that_is_left_goes_on_alone_and_others_join_it_with_empty_disks() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, directory).startAll()) {
            cluster.leader().write("a");
            cluster.awaitAgreement("a");
            Member left = cluster.member("n1");
            assertThatThrownBy(() -> recover(left))
                    .hasCauseInstanceOf(ProposalRejectedException.class)
                    .hasMessageContaining("still reaches a majority");

            cluster.stop("n2");
            cluster.stop("n3");
            await().atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> recover(left));

            assertThat(left.write("b")).isEqualTo(2);
            Member former = cluster.start("n2");
            assertThatThrownBy(() -> add(cluster, left, "n2", Duration.ofSeconds(2)))
                    .isInstanceOf(Exception.class);
            assertThat(former.status().leaderId()).isNull();
            assertThat(former.ledger.lines()).doesNotContain("b");
            cluster.stop("n2");
            for (String nodeId : List.of("n2", "n3")) {
                cluster.wipe(nodeId);
                cluster.start(nodeId);
                add(cluster, left, nodeId, PATIENCE);
            }
            cluster.awaitAgreement("a", "b");
            cluster.stop("n1");
            cluster.leader().write("c");
        }
    }

    @Test
    void a_new_cluster_begins_with_a_backup() throws Exception {
        Path backup = directory.resolve("backup.zip");
        try (TestCluster cluster = TestCluster.of(3, directory.resolve("old")).startAll()) {
            // So that its term is not the first.
            cluster.stop(cluster.leader().name);
            cluster.leader().write("a");
            cluster.awaitAgreement("a");
            Member member = cluster.follower();
            member.node.snapshot().get(30, TimeUnit.SECONDS);
            try (OutputStream out = Files.newOutputStream(backup)) {
                member.node.backUp(out);
            }
            cluster.leader().write("too late");
        }
        try (TestCluster cluster = TestCluster.of(3, directory.resolve("new"))) {
            unpack(backup, directory.resolve("new/n1"));
            Member first = cluster.start("n1");
            // Empty members are a majority, and must not begin without the state.
            List<Member> empty = List.of(cluster.start("n2"), cluster.start("n3"));
            assertThat(first.node.propose("not yet".getBytes(UTF_8), Duration.ofSeconds(2)))
                    .failsWithin(PATIENCE);
            assertThat(empty).allMatch(member -> member.status().leaderId() == null);
            assertThat(first.node.clusterId()).isNull();

            recover(first);

            assertThat(first.node.clusterId()).isNotNull();

            assertThat(first.write("b")).isEqualTo(2);
            for (Member member : empty) {
                add(cluster, first, member.name, PATIENCE);
            }
            cluster.awaitAgreement("a", "b");
        }
    }

    @Test
    void aRestoredSoleMemberHasNoClusterIdUntilItBeginsTheCluster() throws Exception {
        Path backup = directory.resolve("backup.zip");
        try (TestCluster cluster = TestCluster.of(1, directory.resolve("old")).startAll();
                OutputStream out = Files.newOutputStream(backup)) {
            cluster.leader().write("a");
            cluster.leader().node.snapshot().get(30, TimeUnit.SECONDS);
            cluster.leader().node.backUp(out);
        }
        try (TestCluster cluster = TestCluster.of(1, directory.resolve("new"))) {
            unpack(backup, directory.resolve("new/n1"));
            Member restored = cluster.start("n1");
            assertThat(restored.node.clusterId()).isNull();

            recover(restored);

            assertThat(restored.node.clusterId()).isNotNull();
        }
    }
}
