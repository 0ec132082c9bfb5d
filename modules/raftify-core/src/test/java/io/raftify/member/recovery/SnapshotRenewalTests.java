package io.raftify.member.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.engine.MemberFiles;
import io.raftify.member.TestCluster;
import io.raftify.member.apply.SnapshotFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class SnapshotRenewalTests {

    @TempDir
    Path directory;

    @Test
    void idleLeaderReplacesADamagedSnapshotThatAPeerNeeds() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, directory).startAll()) {
            cluster.leader().write("first");
            cluster.awaitAgreement("first");
            String lagging = cluster.follower().name;
            cluster.stop(lagging);
            for (String line : List.of("second", "third", "fourth")) {
                cluster.leader().write(line);
                cluster.awaitAgreement(line);
                for (TestCluster.Member member : cluster.running()) {
                    member.node.snapshot().get(30, TimeUnit.SECONDS);
                }
            }
            for (TestCluster.Member member : cluster.running()) {
                Path state = SnapshotFile.newest(directory.resolve(member.name).resolve("snapshots"))
                        .resolve("state");
                byte[] bytes = Files.readAllBytes(state);
                bytes[bytes.length / 2] ^= 1;
                Files.write(state, bytes);
            }

            cluster.start(lagging);

            cluster.awaitAgreement("first", "second", "third", "fourth");
            assertThat(new MemberFiles(directory.resolve(cluster.leader().name)).damage())
                    .isEmpty();
        }
    }
}
