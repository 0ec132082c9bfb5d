package io.raftify.storage.lmdb;

import static io.raftify.member.TestCluster.DEADLINE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.member.PacedCluster;
import io.raftify.member.PacedStateMachine;
import io.raftify.member.TestCluster.Member;
import io.raftify.storage.SmallDisk;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A member does not wait for a checkpoint that its disk has no space for. */
@NullMarked
@Tag("slow")
@Timeout(180)
class BacklogOnAFullDiskTests {

    /** Half of the time after which a member stops waiting for a checkpoint that makes no progress. */
    private static final Duration WITHOUT_A_STALL = Duration.ofSeconds(15);

    @Test
    void memberAppliesItsStoredCommandsAndWritesTheCheckpointOnceItHasSpace(@TempDir Path directory) throws Exception {
        try (SmallDisk disk = SmallDisk.mount(directory.resolve("n3"), 200);
                PacedCluster cluster = new PacedCluster(directory, settings -> {})) {
            Member member = cluster.member("n3");
            PacedStateMachine state = cluster.state("n3");
            storeCommandsWithoutApplyingThemOnN3(cluster);
            long commands = cluster.state("n1").commands();
            long snapshotIndex = member.status().snapshotIndex();
            disk.leave(10 << 20);
            await().atMost(DEADLINE).until(() -> member.status().storage().full() != null);

            state.takes(Duration.ZERO);

            await().atMost(WITHOUT_A_STALL)
                    .untilAsserted(() -> assertThat(state.commands()).isEqualTo(commands));
            assertThat(member.status().snapshotIndex()).isEqualTo(snapshotIndex);
            assertThat(member.status().snapshotFailures()).isZero();

            disk.makeRoom();

            await().atMost(WITHOUT_A_STALL).until(() -> member.status().snapshotIndex() > snapshotIndex);
            cluster.assertServes("n3", DEADLINE);
            assertThat(state.rows()).isEqualTo(state.commands());
        }
    }

    /** The commands write 90 MB of rows, which is more than a checkpoint on an ample disk. */
    private static void storeCommandsWithoutApplyingThemOnN3(PacedCluster cluster) {
        List.of("n1", "n2", "n3").forEach(name -> cluster.state(name).writes(1, 15_000));
        await().atMost(DEADLINE).until(() -> {
            cluster.call("n1", 1, 10);
            return cluster.member("n1").node.formatLevel() > 1;
        });
        cluster.assertAllCatchUp();
        cluster.member("n3").node.snapshot().join();
        cluster.state("n3").takes(Duration.ofMinutes(10));
        cluster.call("n1", 60, 100, 1, DEADLINE);
        long last = cluster.member("n1").status().lastIndex();
        await().atMost(DEADLINE).until(() -> cluster.member("n3").status().lastIndex() >= last);
    }
}
