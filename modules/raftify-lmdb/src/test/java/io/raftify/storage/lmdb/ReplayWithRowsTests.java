package io.raftify.storage.lmdb;

import static io.raftify.member.TestCluster.DEADLINE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.member.LoggedWarnings;
import io.raftify.member.PacedCluster;
import io.raftify.member.PacedStateMachine;
import io.raftify.member.TestCluster;
import io.raftify.member.apply.Checkpoints;
import io.raftify.node.RaftNode;
import io.raftify.testing.Processes;
import io.raftify.testing.QuickStart;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member with tables that has a long log to apply keeps storing entries, and its heap does not grow with that log. */
@NullMarked
@Tag("slow")
@Timeout(300)
class ReplayWithRowsTests {

    private static final Duration WORK = Duration.ofMillis(10);
    private static final List<String> NAMES = List.of("n1", "n2", "n3");

    @TempDir
    Path directory;

    @Test
    void leaderServesWhileBothFollowersReplay() {
        try (PacedCluster cluster = new PacedCluster(directory, settings -> {})) {
            beginWithStoredRows(cluster);
            cluster.call("n1", 120, 500);

            for (String follower : List.of("n2", "n3")) {
                cluster.stop(follower);
                cluster.call("n1", 10, 10);
                cluster.start(follower, withRows().takes(WORK));
                awaitStored(cluster, follower);
            }

            cluster.call("n1", 200, 10);
            cluster.assertBehind("n2");
            cluster.assertBehind("n3");
            cluster.assertAllCatchUp();
            NAMES.forEach(name -> assertThat(cluster.state(name).rows())
                    .isEqualTo(cluster.state("n1").commands()));
        }
    }

    @Test
    void replayingMemberTakesTheLeadersSnapshotOnceItHasAppliedItsOwnLog() {
        try (PacedCluster cluster = new PacedCluster(directory, settings -> {})) {
            beginWithStoredRows(cluster);
            cluster.state("n3").takes(WORK);
            cluster.call("n1", 60, 100);
            awaitStored(cluster, "n3");
            long stored = cluster.member("n3").status().lastIndex();
            cluster.members().cut("n3");
            cluster.call("n1", 10, 10);
            RaftNode leader = cluster.member("n1").node;
            await().atMost(DEADLINE.multipliedBy(2))
                    .until(() -> leader.snapshot().join() < leader.status().firstIndex());

            cluster.members().heal();
            cluster.call("n1", 100, 1);

            assertThat(cluster.member("n3").status().lastIndex()).isEqualTo(stored);
            cluster.assertAllCatchUp();
            assertThat(cluster.member("n3").status().snapshotIndex()).isGreaterThan(stored);
            assertThat(cluster.state("n3").rows()).isEqualTo(cluster.state("n1").commands());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void backlogOfRowsMayBeLargerThanTheHeap(boolean checkpointsFail) throws Exception {
        List<String> options = new ArrayList<>(QuickStart.options("-Xmx128m"));
        options.add("-XX:+ExitOnOutOfMemoryError");

        String output = Processes.run(
                        Processes.java(options, LargeBacklog.class, List.of(directory, checkpointsFail)),
                        Duration.ofMinutes(4))
                .successfully();

        assertThat(output).contains("rows: " + LargeBacklog.COMMANDS * LargeBacklog.ROWS_PER_COMMAND);
    }

    private static PacedStateMachine withRows() {
        return new PacedStateMachine().writes(1, 100);
    }

    private static void beginWithStoredRows(PacedCluster cluster) {
        NAMES.forEach(name -> cluster.state(name).writes(1, 100));
        await().atMost(DEADLINE).until(() -> {
            cluster.call("n1", 1, 10);
            return cluster.member("n1").node.formatLevel() > 1;
        });
        cluster.assertAllCatchUp();
        NAMES.forEach(name -> cluster.member(name).node.snapshot().join());
    }

    private static void awaitStored(PacedCluster cluster, String follower) {
        long last = cluster.member("n1").status().lastIndex();
        await().atMost(DEADLINE).until(() -> cluster.member(follower).status().lastIndex() >= last);
    }

    /** Writes a log of commands that do nothing, and replays it with commands that write 200 MB of rows. */
    static final class LargeBacklog {

        static final int COMMANDS = 1_000;
        static final int ROWS_PER_COMMAND = 200;

        private LargeBacklog() {}

        public static void main(String[] arguments) {
            boolean checkpointsFail = Boolean.parseBoolean(arguments[1]);
            AtomicReference<PacedStateMachine> next = new AtomicReference<>(new PacedStateMachine());
            try (TestCluster cluster =
                            TestCluster.of(1, Path.of(arguments[0])).withStateMachines(member -> next.get());
                    LoggedWarnings warnings = new LoggedWarnings(Checkpoints.class)) {
                RaftNode writer = cluster.start("n1").node;
                await().atMost(DEADLINE).until(() -> writer.status().caughtUp());
                for (int i = 0; i < COMMANDS; i++) {
                    writer.propose(new byte[1], DEADLINE).join();
                }
                cluster.stop("n1");

                PacedStateMachine state =
                        new PacedStateMachine().writes(ROWS_PER_COMMAND, 1_000).failsSnapshots(checkpointsFail);
                next.set(state);
                RaftNode node = cluster.start("n1").node;
                if (checkpointsFail) {
                    // The engine's thread says who leads only after it has passed the whole log.
                    await().atMost(DEADLINE).until(() -> node.status().leaderId() != null);
                    assertThat(warnings.lines()).singleElement().asString().contains("applies no more commands");
                    assertThat(state.commands()).isLessThan(COMMANDS / 2);
                    assertThat(node.status().caughtUp()).isFalse();

                    long atLimit = state.commands();
                    node.openDiskReserve(Set.of("clear"), DEADLINE).join();
                    await().atMost(DEADLINE).until(() -> state.commands() > atLimit * 5 / 4);
                    assertThat(state.commands()).isLessThan(COMMANDS / 2);
                    state.failsSnapshots(false);
                }
                await().atMost(Duration.ofMinutes(3)).until(() -> node.status().caughtUp());
                System.out.println("rows: " + state.rows());
            }
        }
    }
}
