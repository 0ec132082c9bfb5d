package io.raftify.member;

import static io.raftify.member.PacedCluster.CALL_TIMEOUT;

import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A follower that is far behind in applying the log still stores entries and votes. */
@NullMarked
@Tag("slow")
@Timeout(300)
class FollowerBehindTests {

    private static final Duration LONG_COMMAND = Duration.ofMinutes(10);

    @TempDir
    Path directory;

    @Test
    void followerVotesAfterMoreCommitsThanTheEnginesQueueHolds() {
        try (PacedCluster cluster = new PacedCluster(directory, settings -> settings.storageType("memory"))) {
            cluster.state("n3").takes(LONG_COMMAND);
            // With n2 cut off, n3 learns of each commit separately.
            cluster.members().cut("n2");
            cluster.call("n1", 17_000, 1);
            cluster.members().heal();
            cluster.assertServes("n2", TestCluster.DEADLINE);

            cluster.stop("n1");

            cluster.assertServes("n2", Duration.ofSeconds(4));
            cluster.assertBehind("n3");
            cluster.assertAllCatchUp();
        }
    }

    @Test
    void followerThatReplaysSendsItsCommandsToTheNextLeader() {
        try (PacedCluster cluster = new PacedCluster(directory, settings -> {})) {
            cluster.call("n1", 10, 10);
            cluster.stop("n3");
            cluster.start("n3", new PacedStateMachine().takes(LONG_COMMAND));
            cluster.call("n3", 1, 1);

            cluster.stop("n1");

            cluster.call("n3", 1, 1, 1, TestCluster.DEADLINE);
            cluster.assertBehind("n3");
            cluster.assertAllCatchUp();
        }
    }

    @Test
    void followerStoresMoreEntriesThanTheEngineKeepsInMemory() {
        try (PacedCluster cluster = new PacedCluster(directory, settings -> {})) {
            cluster.state("n3").takes(LONG_COMMAND);
            cluster.call("n1", 600, 1, 256 << 10, CALL_TIMEOUT);

            cluster.members().cut("n2");

            cluster.call("n1", 100, 1, 256 << 10, CALL_TIMEOUT);
            cluster.assertBehind("n3");
            cluster.members().heal();
            cluster.assertAllCatchUp();
        }
    }
}
