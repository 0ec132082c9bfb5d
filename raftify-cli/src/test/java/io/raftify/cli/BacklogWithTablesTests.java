package io.raftify.cli;

import static io.raftify.member.TestCluster.DEADLINE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.member.PacedCluster;
import io.raftify.seam.InternalNode;
import io.raftify.storage.SmallDisk;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A follower that was held back has the space to install 200 MB of tables. The test is in this module, because it has every log store. */
@NullMarked
@Tag("slow")
@Timeout(300)
@EnabledOnOs(OS.LINUX)
class BacklogWithTablesTests {

    private static final List<String> NAMES = List.of("n1", "n2", "n3");
    private static final int FILLING_COMMANDS = 200;
    private static final int ROWS_PER_COMMAND = 20;
    private static final int ROW_BYTES = 50_000;
    private static final int COMMAND_BYTES = 500_000;

    /** "Disk" in docs/production.md asks for 200 MB, the reserve, and 3.25 times the table file. */
    private static final int VOLUME_MEGABYTES = 200 + 64 + 210 * 13 / 4;

    /** These are more than the volume holds beside the table file. */
    private static final int COMMANDS = 1_600;

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"file", "lmdb", "rocksdb"})
    void followerInstallsTheLeadersTablesAfterALongQuery(String store) throws Exception {
        try (SmallDisk volume = SmallDisk.mount(directory.resolve("n3"), VOLUME_MEGABYTES);
                PacedCluster cluster = new PacedCluster(directory, settings -> settings.storageType(store))) {
            InternalNode follower = cluster.member("n3").node;
            fillTables(cluster);
            long tableFile = follower.tableSpace().fileBytes();
            assertThat(tableFile).isBetween(200_000_000L, 210L << 20);

            cluster.state("n3").stopsAfter(cluster.state("n3").commands());
            cluster.call("n1", COMMANDS, 1, COMMAND_BYTES, DEADLINE);

            long stored = follower.status().lastIndex();
            assertThat(cluster.member("n1").status().firstIndex()).isGreaterThan(stored + 1);
            assertThat(volume.free()).isGreaterThan(tableFile * 9 / 4);
            cluster.assertAllCatchUp();
            cluster.assertServes("n3", DEADLINE);
            assertThat(cluster.state("n3").rows()).isEqualTo(FILLING_COMMANDS * ROWS_PER_COMMAND);
            assertThat(follower.status().storage().full()).isNull();
        }
    }

    private static void fillTables(PacedCluster cluster) {
        await().atMost(DEADLINE).until(() -> {
            cluster.call("n1", 1, 1);
            return cluster.member("n1").node.formatLevel() > 1;
        });
        cluster.assertAllCatchUp();
        NAMES.forEach(name -> cluster.state(name).writes(ROWS_PER_COMMAND, ROW_BYTES));
        cluster.call("n1", FILLING_COMMANDS, 1, 1, DEADLINE);
        cluster.assertAllCatchUp();
        NAMES.forEach(name -> cluster.state(name).writes(0, 0));
        NAMES.forEach(name -> cluster.member(name).node.snapshot().join());
        await().atMost(DEADLINE)
                .until(() -> cluster.member("n3").node.tableSpace().fileBytes() >= 200_000_000);
    }
}
