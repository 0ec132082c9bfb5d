package io.raftify.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.storage.BitFlips;
import io.raftify.storage.DurableFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What self-repair needs of a store: a scan that is reliable while the member writes, and reopening in the same process. */
@NullMarked
public abstract class RepairContract {

    private static final String MARKER = "qZ7-marked-Xw9";

    protected abstract String storageType();

    @Tag("slow")
    @Test
    void findsNoDamageUnderLoadButRepairsAFlippedBit(@TempDir Path root) throws Exception {
        try (TestCluster cluster = TestCluster.of(
                        3,
                        root,
                        settings -> settings.storageType(storageType())
                                .electionTimeout(TestCluster.PATIENT_ELECTION_TIMEOUT))
                .startAll()) {
            TestCluster.Member follower = cluster.follower();
            for (int scan = 0, line = 0; scan < 15; scan++) {
                CompletableFuture<Boolean> repaired = follower.node.repair(TestCluster.DEADLINE);
                while (!repaired.isDone()) {
                    follower.write("line " + line++);
                    follower.node.snapshot().get();
                }
                assertThat(repaired.get()).isFalse();
            }
            for (String line : List.of(MARKER, "next", "last")) {
                follower.write(line);
                cluster.awaitAgreement(line);
            }

            for (Path file : DurableFiles.list(root.resolve(follower.name).resolve("log"))) {
                BitFlips.inEach(file, MARKER);
            }

            assertThat(follower.node.repair(TestCluster.DEADLINE).get()).isTrue();
            assertThat(follower.status().storage().type()).isEqualTo(storageType());
            cluster.awaitAgreement(MARKER, "last");
        }
    }
}
