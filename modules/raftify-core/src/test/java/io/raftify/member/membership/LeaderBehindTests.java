package io.raftify.member.membership;

import static io.raftify.member.TestCluster.DEADLINE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.member.PacedCluster;
import io.raftify.member.PacedStateMachine;
import io.raftify.node.Role;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A member that wins an election while it is behind in applying the log hands the leadership over. */
@NullMarked
@Tag("slow")
@Timeout(180)
class LeaderBehindTests {

    private static final Duration WORK = Duration.ofMillis(10);

    private PacedCluster cluster;

    @BeforeEach
    void start(@TempDir Path directory) {
        cluster = new PacedCluster(directory, settings -> {});
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void memberWithTheLongestLogHandsOverToTheOneThatHasAppliedIt() {
        letN3FallBehindWithTheLongestLog();

        cluster.stop("n1");

        cluster.assertServes("n2", Duration.ofSeconds(4));
        cluster.assertBehind("n3");
        cluster.assertAllCatchUp();
    }

    @Test
    void memberDoesNotDeferToALongerLogOfAnEarlierTerm() {
        cluster.state("n3").takes(WORK.multipliedBy(10));

        leaveN3WithAFormerLeaderThatItCannotElect();

        cluster.assertServes("n1", Duration.ofSeconds(10));
        cluster.assertBehind("n3");
        cluster.assertAllCatchUp();
    }

    @Test
    void stalledMemberDefersOnlyBrieflyToALongerLogOfAnEarlierTerm() {
        cluster.state("n3").takes(Duration.ofMinutes(10));

        leaveN3WithAFormerLeaderThatItCannotElect();

        cluster.assertServes("n1", Duration.ofSeconds(10));
        cluster.assertBehind("n3");
        cluster.assertAllCatchUp();
    }

    @Test
    void leaderWaitsUntilTheFurthestVoterWouldTakeCommands() {
        letN3FallBehindWithTheLongestLog();
        cluster.state("n2").mayTakeOver(false);

        cluster.stop("n1");
        assertKeepsLeading("n3");

        cluster.state("n2").mayTakeOver(true);
        cluster.assertServes("n2", Duration.ofSeconds(4));
        cluster.assertBehind("n3");
    }

    @Test
    void replayingLeaderHandsOverToAMemberThatStartsAfterTheElection() {
        cluster.call("n1", 40, 100);
        cluster.assertAllCatchUp();
        cluster.member("n3").node.snapshot().join();
        List.of("n3", "n2", "n1").forEach(cluster::stop);
        cluster.start("n1", new PacedStateMachine().takes(WORK));
        cluster.start("n2", new PacedStateMachine().takes(WORK));
        assertKeepsLeading(awaitLeader());

        cluster.start("n3", new PacedStateMachine().takes(WORK));

        cluster.assertServes("n3", Duration.ofSeconds(10));
        cluster.assertBehind("n1");
        cluster.assertBehind("n2");
        cluster.assertAllCatchUp();
    }

    @Test
    void membersThatReplayAtASimilarPaceKeepTheirLeader() {
        cluster.call("n1", 12, 100);
        cluster.assertAllCatchUp();
        List.of("n3", "n2", "n1").forEach(cluster::stop);
        cluster.start("n1", new PacedStateMachine().takes(WORK));
        cluster.start("n2", new PacedStateMachine().takes(WORK));
        cluster.start("n3", new PacedStateMachine().takes(WORK));
        String leader = awaitLeader();
        long term = cluster.member(leader).status().term();

        cluster.assertServes(leader, DEADLINE);

        assertThat(cluster.member(leader).status().term()).isEqualTo(term);
    }

    /** n3 has a minute of commands to apply, and one entry that n2 lacks. */
    private void letN3FallBehindWithTheLongestLog() {
        cluster.state("n3").takes(WORK);
        cluster.call("n1", 60, 100);
        await().atMost(DEADLINE).until(() -> !cluster.member("n3").status().caughtUp());
        cluster.member("n1").transport().cut("n2");
        cluster.call("n1", 1, 1);
    }

    /** n3 has 1,200 commands to apply. n1 has applied them, and its log is longer, but it lacks the entries of n2's term. */
    private void leaveN3WithAFormerLeaderThatItCannotElect() {
        cluster.call("n1", 12, 100);
        await().atMost(DEADLINE).until(() -> !cluster.member("n3").status().caughtUp());
        cluster.members().cut("n1");
        List<CompletableFuture<byte[]>> burst = Stream.generate(
                        () -> cluster.member("n1").node.propose(new byte[1], Duration.ofMillis(500)))
                .limit(200)
                .toList();
        await().atMost(DEADLINE).until(() -> burst.stream().allMatch(CompletableFuture::isCompletedExceptionally));
        cluster.call("n2", 1, 1, 1, DEADLINE);
        long longest = cluster.member("n1").status().lastIndex();
        assertThat(longest).isGreaterThan(cluster.member("n3").status().lastIndex());

        cluster.member("n1").transport().heal("n3");
        cluster.member("n3").transport().heal("n1");
        await().atMost(DEADLINE)
                .during(Duration.ofSeconds(1))
                .until(() -> cluster.member("n3").status().peers().stream()
                        .anyMatch(peer -> peer.nodeId().equals("n1") && peer.lastIndex() == longest));
        cluster.stop("n2");
    }

    private String awaitLeader() {
        return await().atMost(DEADLINE)
                .until(
                        () -> cluster.members().running().stream()
                                .filter(member -> member.status().role() == Role.LEADER)
                                .map(member -> member.name)
                                .toList(),
                        leaders -> leaders.size() == 1)
                .get(0);
    }

    private void assertKeepsLeading(String name) {
        await().atMost(DEADLINE)
                .during(Duration.ofSeconds(4))
                .until(() -> cluster.member(name).status().role() == Role.LEADER);
    }
}
