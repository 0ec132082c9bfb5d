package io.raftify.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.member.ErasureContract;
import io.raftify.member.TestCluster;
import io.raftify.seam.InternalNode;
import java.time.Duration;
import org.apache.commons.io.FileUtils;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The file store is tested in this module, because only here are its tables on disk. */
@NullMarked
class FileErasureTests extends ErasureContract {

    private static final int ENTRIES = 300_000;

    @Override
    protected String storageType() {
        return "file";
    }

    @Test
    @Tag("extended")
    void theTableFileShrinksByItselfAfterMostEntriesAreDeleted() throws Exception {
        try (TestCluster cluster = cluster(1).startAll()) {
            awaitTables(cluster);
            InternalNode node = cluster.leader().node;
            run(node, "put orders kept value");
            for (int from = 0; from < ENTRIES; from += 500) {
                run(node, batch(from, "put orders %d " + "v".repeat(120)));
            }
            node.snapshot().get();
            await().atMost(Duration.ofMinutes(1)).until(() -> node.tableSpace().fileBytes() > 40_000_000);
            for (int from = 0; from < ENTRIES; from += 500) {
                run(node, batch(from, "remove orders %d"));
            }
            node.snapshot().get();

            await().atMost(Duration.ofMinutes(2))
                    .ignoreExceptions()
                    .until(() ->
                            FileUtils.sizeOfDirectory(root.resolve("n1/tables").toFile()) < 100_000);
            cluster.stop("n1");
            assertThat(run(cluster.start("n1").node, "remove orders kept")).isEqualTo("value");
        }
    }
}
