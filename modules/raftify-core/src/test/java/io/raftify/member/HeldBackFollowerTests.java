package io.raftify.member;

import static io.raftify.member.PacedCluster.CALL_TIMEOUT;
import static io.raftify.member.TestCluster.DEADLINE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.member.apply.BacklogRoom;
import io.raftify.node.ClusterChange;
import io.raftify.node.Role;
import io.raftify.node.StorageType;
import io.raftify.seam.Referee;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** When a follower with a short disk refuses commands, and when it must not. Member n3 has the memory store, which is always short. */
@NullMarked
@Tag("slow")
@Timeout(300)
class HeldBackFollowerTests {

    private static final int COMMAND_BYTES = 500_000;

    /** The first number of such commands that takes more than 8 MiB. */
    private static final int BACKLOG = 17;

    /** The number of an append on the wire. */
    private static final int APPEND = 2;

    @TempDir
    Path directory;

    private PacedCluster cluster() {
        return new PacedCluster(directory, settings -> {
            // Without a snapshot, the leader can send its whole log.
            settings.snapshotBytes(1L << 30);
            if (settings.build().nodeId().equals("n3")) {
                settings.storageType(StorageType.MEMORY);
            }
        });
    }

    @Test
    void commandWaitsForTheFollowerOnlyUntilItsBacklogIsBelowTheLimit() {
        try (PacedCluster cluster = cluster();
                LoggedWarnings log = new LoggedWarnings(BacklogRoom.class)) {
            cluster.stop("n2");
            cluster.state("n3").stopsAfter(0);
            cluster.call("n1", BACKLOG, 1, COMMAND_BYTES, CALL_TIMEOUT);
            assertThat(log.lines()).isEmpty();

            CompletableFuture<byte[]> waiting = cluster.begin("n1", COMMAND_BYTES);

            await().during(Duration.ofSeconds(2)).until(() -> !waiting.isDone());
            await().atMost(DEADLINE).until(() -> !log.lines().isEmpty());
            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .contains("Member n3", "more than 8 MiB", "Commands wait if the majority needs this member");

            cluster.state("n3").stopsAfter(1);

            assertThat(waiting).succeedsWithin(CALL_TIMEOUT);
            assertThat(cluster.state("n3").commands()).isEqualTo(1);
            cluster.assertAllCatchUp();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"LOOK_AHEAD", "PASS_OVER"})
    void entriesThatTheFollowerHasPassedOverAreNoBacklog(Referee.Next treatment) {
        try (PacedCluster cluster = cluster()) {
            cluster.stop("n2");
            cluster.state("n3").treatsEntries(treatment);

            cluster.call("n1", 4 * BACKLOG, 1, COMMAND_BYTES, CALL_TIMEOUT);

            assertThat(cluster.state("n3").commands()).isZero();
            cluster.state("n3").treatsEntries(Referee.Next.APPLY);
            cluster.assertAllCatchUp();
        }
    }

    @Test
    void uncommittedEntriesOfARestartedLeaderAreNoBacklog() {
        try (PacedCluster cluster = cluster()) {
            cluster.call("n1", 1, 1);
            cluster.member("n1").node.snapshot().join();
            cluster.members().cut("n3");
            cluster.call("n1", 200, 1, COMMAND_BYTES, DEADLINE);
            cluster.stop("n2");
            cluster.stop("n1");

            cluster.start("n1", new PacedStateMachine());
            cluster.member("n3").transport().healAll();

            cluster.assertServes("n1", DEADLINE);
            cluster.assertAllCatchUp();
        }
    }

    @Test
    void leaderDoesNotSendTheRefusedEntriesAgainAndAgain() {
        try (PacedCluster cluster = cluster()) {
            cluster.state("n3").stopsAfter(0);
            cluster.call("n1", 5 * BACKLOG, 1, COMMAND_BYTES, DEADLINE);
            cluster.stop("n2");
            long appends = cluster.member("n1").transport().calls(APPEND);
            long start = System.nanoTime();

            await().during(Duration.ofSeconds(2))
                    .until(() -> cluster.member("n1").status().role() == Role.LEADER);

            // Each follower gets a heartbeat and a probe. The entries would take 21 appends more.
            long heartbeats = Duration.ofNanos(System.nanoTime() - start).dividedBy(Duration.ofMillis(100));
            assertThat(cluster.member("n1").transport().calls(APPEND) - appends).isLessThan(8 * heartbeats);
            cluster.assertAllCatchUp();
        }
    }

    @Test
    void leaderOfFiveKeepsAnsweringQueriesWhileItsMajorityIsHeldBack() {
        try (PacedCluster cluster = new PacedCluster(5, directory, settings -> {
            settings.snapshotBytes(1L << 30);
            if (List.of("n3", "n4").contains(settings.build().nodeId())) {
                settings.storageType(StorageType.MEMORY);
            }
        })) {
            cluster.stop("n5");
            cluster.state("n3").stopsAfter(0);
            cluster.state("n4").stopsAfter(0);
            cluster.call("n1", BACKLOG, 1, COMMAND_BYTES, DEADLINE);
            long term = cluster.member("n1").status().term();

            CompletableFuture<byte[]> waiting = cluster.begin("n1", COMMAND_BYTES);

            // Longer than a stalled leader waits before it steps aside.
            await().during(Duration.ofSeconds(8)).atMost(DEADLINE).until(() -> !waiting.isDone());
            assertThat(cluster.member("n2").status().term()).isEqualTo(term);
            assertThat(cluster.member("n2").node.readIndex(CALL_TIMEOUT)).succeedsWithin(DEADLINE);
            cluster.assertAllCatchUp();
        }
    }

    @Test
    void nextLeaderKeepsItsMajorityThroughAFollowerThatIsHeldBack() {
        try (PacedCluster cluster = cluster()) {
            cluster.state("n3").stopsAfter(0);
            cluster.call("n1", 3 * BACKLOG, 1, COMMAND_BYTES, DEADLINE);
            cluster.member("n1").node.change(ClusterChange.lead("n2"), DEADLINE).join();
            cluster.assertServes("n2", DEADLINE);
            long term = cluster.member("n2").status().term();

            cluster.stop("n1");
            CompletableFuture<byte[]> waiting = cluster.begin("n2", 1);

            await().during(TestCluster.ELECTION_TIMEOUT.multipliedBy(4)).until(() -> !waiting.isDone());
            cluster.assertAllCatchUp();
            assertThat(waiting).succeedsWithin(CALL_TIMEOUT);
            assertThat(cluster.member("n2").status().term()).isEqualTo(term);
        }
    }
}
