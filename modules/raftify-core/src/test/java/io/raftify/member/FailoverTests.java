package io.raftify.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.engine.EngineFacts;
import io.raftify.member.TestCluster.Member;
import io.raftify.node.ReadUnavailableException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Elections that start because the leader's connections are refused. */
@Timeout(120)
@Tag("extended")
class FailoverTests {

    /** Longer than the waits of these tests, so that no election is due to a timeout. */
    private static final Duration LONG_TIMEOUT = TestCluster.DEADLINE.plusSeconds(2);

    @TempDir
    Path directory;

    private TestCluster start(Duration electionTimeout) {
        TestCluster cluster = TestCluster.of(
                        3,
                        directory,
                        settings -> settings.electionTimeout(electionTimeout).heartbeatInterval(Duration.ofMillis(50)))
                .startAll();
        cluster.leader().write("first");
        cluster.awaitAgreement("first");
        return cluster;
    }

    private static List<Member> followers(TestCluster cluster, Member leader) {
        return cluster.running().stream().filter(member -> member != leader).toList();
    }

    private static void reject(Member one, Member other) {
        one.transport().reject(other.name);
        other.transport().reject(one.name);
    }

    @Test
    void aLeaderWhosePortClosesIsReplacedBeforeTheElectionTimeout() {
        try (TestCluster cluster = start(LONG_TIMEOUT)) {
            Member leader = cluster.leader();
            Member follower = cluster.follower();
            leader.transport().close(); // As in a crash, the leadership is not transferred.

            assertThat(follower.node.readIndex(TestCluster.DEADLINE)).succeedsWithin(TestCluster.DEADLINE);
            assertThat(follower.write("second")).isEqualTo(2);
        }
    }

    @Test
    void aLeaderBehindARejectingFirewallAnswersNoStaleLeaseRead() {
        try (TestCluster cluster = start(TestCluster.PATIENT_ELECTION_TIMEOUT)) {
            Member leader = cluster.leader();
            leader.node.leaseReadIndex(TestCluster.DEADLINE).join();
            leader.write("renews the lease");
            followers(cluster, leader).forEach(follower -> reject(leader, follower));

            cluster.leaderOtherThan(leader).write("unknown to the former leader");

            assertUnavailable(leader.node.leaseReadIndex(Duration.ofMillis(300)));
        }
    }

    @Test
    void theFirstLeaseReadOfAReplacedLeaderIsNotAnswered() {
        try (TestCluster cluster = start(LONG_TIMEOUT)) {
            Member leader = cluster.leader();
            followers(cluster, leader).forEach(follower -> reject(leader, follower));

            cluster.leaderOtherThan(leader).write("unknown to the former leader");

            assertUnavailable(leader.node.leaseReadIndex(Duration.ofMillis(300)));
        }
    }

    private static void assertUnavailable(CompletableFuture<Long> read) {
        assertThat(read)
                .failsWithin(TestCluster.DEADLINE)
                .withThrowableOfType(ExecutionException.class)
                .withCauseInstanceOf(ReadUnavailableException.class);
    }

    @Test
    void aFlappingLinkToOneFollowerCausesNoElection() {
        try (TestCluster cluster = start(LONG_TIMEOUT)) {
            Member leader = cluster.leader();
            Member flapping = cluster.follower();
            long term = leader.status().term();

            for (int flap = 0; flap < 3; flap++) {
                long asked = flapping.transport().calls(EngineFacts.VOTE);
                reject(leader, flapping);
                await().atMost(TestCluster.DEADLINE)
                        .until(() -> flapping.transport().calls(EngineFacts.VOTE) > asked);
                // Its log is complete, so only the other follower's promise stops it.
                leader.node.readIndex(TestCluster.DEADLINE).join();
                cluster.heal();
                flapping.read();
            }

            assertThat(cluster.running())
                    .allSatisfy(member -> assertThat(member.status().term()).isEqualTo(term));
        }
    }
}
