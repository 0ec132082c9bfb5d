package io.raftify.member.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.member.TestCluster;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A snapshot or backup counts as written only if a restart could use it. */
class SnapshotCommitTests {

    @TempDir
    Path directory;

    @Test
    void snapshotThatCannotBeMovedIntoPlaceIsCountedAsFailed() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, directory)) {
            TestCluster.Member member = cluster.start("n1");
            member.write("a");
            Path snapshots = directory.resolve("n1/snapshots");
            Path obstacle = Files.createFile(
                    snapshots.resolve("snapshot_" + member.status().lastIndex()));

            assertThatThrownBy(() -> member.node.snapshot().get(60, TimeUnit.SECONDS))
                    .hasMessageContaining("No snapshot");

            assertThat(member.status().snapshotFailures()).isEqualTo(1);
            assertThat(member.status().snapshotIndex()).isZero();
            Files.delete(obstacle);
            member.write("b");
            member.node.snapshot().get(60, TimeUnit.SECONDS);
            cluster.stop("n1");
            assertThat(cluster.start("n1").read()).containsExactly("a", "b");
        }
    }

    @Test
    void damagedSnapshotIsNotBackedUp() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, directory)) {
            TestCluster.Member member = cluster.start("n1");
            member.write("a");
            member.node.snapshot().get(60, TimeUnit.SECONDS);
            Files.write(
                    SnapshotFile.newest(directory.resolve("n1/snapshots")).resolve("state"),
                    new byte[1],
                    StandardOpenOption.APPEND);

            assertThatThrownBy(() -> member.node.backUp(OutputStream.nullOutputStream()))
                    .hasMessageContaining("damaged");
        }
    }
}
