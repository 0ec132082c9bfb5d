package io.raftify.member.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.member.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Reads that do not pass through the threads of the engine. */
@Timeout(120)
class DirectReadsTests {

    private static final Duration DEADLINE = TestCluster.DEADLINE;

    @Test
    void theLeaderAnswersLeaseReadsWithinTheCall(@TempDir Path directory) {
        try (TestCluster cluster = TestCluster.of(3, directory).startAll()) {
            cluster.leader().write("first");
            long written = cluster.leader().node.readIndex(DEADLINE).join();
            // Another thread could complete one read in time by chance, but not so many in a row.
            await().atMost(DEADLINE).untilAsserted(() -> {
                TestCluster.Member leader = cluster.leader();
                for (int i = 0; i < 200; i++) {
                    CompletableFuture<Long> read = leader.node.leaseReadIndex(DEADLINE);
                    assertThat(read.getNow(-1L)).isGreaterThanOrEqualTo(written);
                }
            });
        }
    }
}
