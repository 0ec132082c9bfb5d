package io.raftify.member.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.engine.EngineFacts;
import io.raftify.member.LoggedWarnings;
import io.raftify.member.SlowToRestore;
import io.raftify.member.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The leader writes snapshots of heap state while a follower installs an earlier one. */
@Tag("slow")
@Timeout(180)
class SnapshotTransferTests {

    @TempDir
    Path directory;

    private final AtomicInteger restores = new AtomicInteger();
    private final CompletableFuture<Boolean> mayRestore = new CompletableFuture<>();
    private TestCluster cluster;
    private TestCluster.Member leader;
    private String follower;

    @BeforeEach
    void compactBehindAStoppedFollower() throws Exception {
        cluster = TestCluster.of(
                        3, directory, settings -> settings.electionTimeout(TestCluster.PATIENT_ELECTION_TIMEOUT))
                .startAll();
        follower = cluster.follower().name;
        cluster.stop(follower);
        leader = cluster.leader();
        for (int i = 0; i < 3; i++) {
            writeAndSnapshot("before " + i);
        }
        cluster.withStateMachines(member -> new SlowToRestore(member.ledger, restores, mayRestore));
    }

    @AfterEach
    void close() {
        mayRestore.complete(true);
        cluster.close();
    }

    @Test
    void snapshotsDuringATransferCauseNoSecondTransfer() throws Exception {
        cluster.start(follower);
        await().atMost(TestCluster.DEADLINE).until(() -> restores.get() == 1);

        long first = writeAndSnapshot("during 1");
        writeAndSnapshot("during 2");
        mayRestore.complete(true);

        cluster.awaitAgreement("before 0", "during 2");
        assertThat(restores).hasValue(1);
        await().alias("the log is compacted afterwards")
                .atMost(TestCluster.DEADLINE)
                .until(() -> leader.status().firstIndex() > first);
    }

    @Test
    void theLogIsRetainedFromTheMomentASnapshotIsOffered() throws Exception {
        long offered = leader.status().snapshotIndex();
        AtomicBoolean offerLost = new AtomicBoolean();
        // The engine also offers snapshots to a peer that is down. Those calls must fail as usual, and retain nothing.
        leader.transport().lose(follower, kind -> {
            boolean lose =
                    kind == EngineFacts.INSTALL_SNAPSHOT && leader.transport().connected(follower);
            offerLost.compareAndSet(false, lose);
            return lose;
        });
        cluster.start(follower);
        await().atMost(TestCluster.DEADLINE).untilTrue(offerLost);

        writeAndSnapshot("during");

        await().during(Duration.ofSeconds(1))
                .atMost(TestCluster.DEADLINE)
                .until(() -> leader.status().firstIndex() <= offered);
    }

    @Test
    void compactionDuringATransferIsReported() throws Exception {
        try (LoggedWarnings log = new LoggedWarnings(LogRetention.class)) {
            cluster.start(follower);
            await().atMost(TestCluster.DEADLINE).until(() -> restores.get() == 1);
            long sent = leader.status().snapshotIndex();

            // A second snapshot at the same index compacts the log in any case.
            await().atMost(TestCluster.DEADLINE).until(() -> {
                writeAndSnapshot("during " + leader.status().appliedIndex());
                leader.node.snapshot().get(30, TimeUnit.SECONDS);
                return leader.status().firstIndex() > sent;
            });

            await().atMost(TestCluster.DEADLINE).until(() -> !log.lines().isEmpty());
            assertThat(log.lines().get(0)).contains("another snapshot must be sent", follower);
        }
    }

    private long writeAndSnapshot(String line) throws Exception {
        leader.write(line);
        return leader.node.snapshot().get(30, TimeUnit.SECONDS);
    }
}
