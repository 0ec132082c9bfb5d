package io.raftify.engine;

import static io.raftify.member.TestCluster.DEADLINE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftify.member.TestCluster;
import io.raftify.node.ClusterChange;
import io.raftify.node.ReadUnavailableException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A leader with a long election timeout serves no stale lease read beside members with a short one. */
@Tag("slow")
@Timeout(180)
class ElectionTimeoutRolloutTests {

    private static final Duration SHORT = Duration.ofSeconds(1);
    private static final Duration LONG = Duration.ofSeconds(8);

    @TempDir
    Path directory;

    private volatile Duration timeout = SHORT;
    private TestCluster cluster;

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void raisingTheTimeoutOfTheLeaderFirst() throws Exception {
        start();
        restart("n1", LONG);
        TestCluster.Member leader = holdLease("n1");

        cluster.cut("n1");

        assertNoStaleRead(leader);
    }

    @Test
    void loweringTheTimeoutOfMembersThatHaveJustPromised() throws Exception {
        start();
        List.of("n1", "n2", "n3").forEach(name -> restart(name, LONG));
        TestCluster.Member leader = holdLease("n1");

        cluster.cut("n1");
        timeout = SHORT;
        for (String name : List.of("n2", "n3")) {
            cluster.stop(name);
            cluster.start(name);
        }

        assertNoStaleRead(leader);
        await().alias("the next restart waits only for the short timeout")
                .atMost(DEADLINE)
                .until(() -> ByteBuffer.wrap(cluster.member("n2").store().record("promise"))
                                .getLong()
                        == SHORT.toNanos());
    }

    private void start() {
        cluster = TestCluster.of(
                        3,
                        directory,
                        settings -> settings.electionTimeout(timeout).heartbeatInterval(Duration.ofMillis(100)))
                .startAll();
        cluster.leader().write("first");
    }

    private void restart(String name, Duration next) {
        assertThat(cluster.member(name).node.handOverLeadership(DEADLINE)).isTrue();
        cluster.stop(name);
        timeout = next;
        cluster.start(name).read();
    }

    private TestCluster.Member holdLease(String name) throws Exception {
        TestCluster.Member leader = cluster.member(name);
        leader.node.change(ClusterChange.lead(name), DEADLINE).get();
        // The first read starts the lease.
        leader.node.leaseReadIndex(DEADLINE).get();
        leader.write("second");
        leader.node.leaseReadIndex(DEADLINE).get();
        return leader;
    }

    private void assertNoStaleRead(TestCluster.Member former) {
        cluster.leaderOtherThan(former).write("unseen by the former leader");
        assertThatThrownBy(former.node.leaseReadIndex(Duration.ofMillis(200))::get)
                .hasCauseInstanceOf(ReadUnavailableException.class);
    }
}
