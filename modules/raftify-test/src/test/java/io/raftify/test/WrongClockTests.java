package io.raftify.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.seam.InternalNode;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
@RaftClusterTest(
        classes = {StockApplication.class, ExpiringLocks.class},
        timeout = "60s")
@Tag("extended")
class WrongClockTests {
    private static final Duration DEADLINE = Duration.ofSeconds(60);

    RaftCluster cluster;

    private void assertLockLastsTenMinutes(String name, RaftClusterNode holder) {
        assertThat(holder.bean(ExpiringLocks.class).acquire(name)).isTrue();
        cluster.advance(Duration.ofMinutes(5));
        assertHeld(name);
        cluster.advance(Duration.ofMinutes(6));
        for (RaftClusterNode node : cluster.nodes()) {
            assertThat(node.bean(ExpiringLocks.class).isHeld(name)).isFalse();
        }
        assertThat(holder.bean(ExpiringLocks.class).acquire(name)).isTrue();
        cluster.awaitAgreement();
    }

    private void assertHeld(String name) {
        for (RaftClusterNode node : cluster.nodes()) {
            assertThat(node.bean(ExpiringLocks.class).isHeld(name)).isTrue();
            assertThat(node.bean(ExpiringLocks.class).acquire(name)).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, -1})
    void wrongFollowerOrLeaderNeitherShortensNorExtendsALock(int hours) {
        for (RaftClusterNode wrong : cluster.nodes()) {
            String name = wrong.id() + hours;
            assertThat(cluster.leader().bean(ExpiringLocks.class).acquire(name)).isTrue();
            cluster.skew(wrong, Duration.ofHours(hours));
            assertHeld(name);
            assertLockLastsTenMinutes(name + "skewed", wrong);
            await().atMost(DEADLINE)
                    .untilAsserted(
                            () -> assertThat(wrong.bean(InternalNode.class).clockSkew())
                                    .isCloseTo(Duration.ofHours(hours), Duration.ofMinutes(1)));
            cluster.skew(wrong, Duration.ZERO);
        }
    }

    @Tag("slow")
    @Test
    void clockThatIsWrongAtStartupDoesNotExpireALock() {
        RaftClusterNode wrong = cluster.node("n1");
        assertThat(wrong.bean(ExpiringLocks.class).acquire("restart")).isTrue();
        RaftClusterNode[] all = cluster.nodes().toArray(RaftClusterNode[]::new);
        cluster.kill(all);
        cluster.skew(wrong, Duration.ofDays(365));
        cluster.restart(all);
        cluster.awaitLeader();
        assertHeld("restart");
    }

    @Tag("slow")
    @Test
    void locksExpireAfterARestartOnALogThatIsAnHourAhead() {
        ExpiringLocks locks = cluster.leader().bean(ExpiringLocks.class);
        Instant ahead = locks.time(null).plus(Duration.ofMinutes(59));
        cluster.nodes().forEach(node -> cluster.skew(node, Duration.ofHours(1)));
        await().atMost(DEADLINE).until(() -> locks.time(null).isAfter(ahead));
        RaftClusterNode[] all = cluster.nodes().toArray(RaftClusterNode[]::new);
        cluster.stop(all);
        cluster.nodes().forEach(node -> cluster.skew(node, Duration.ZERO));
        cluster.restart(all);
        for (RaftClusterNode node : all) {
            await().atMost(DEADLINE)
                    .untilAsserted(
                            () -> assertThat(node.bean(InternalNode.class).clusterTimeLead())
                                    .isGreaterThan(Duration.ofMinutes(50)));
        }

        assertLockLastsTenMinutes("ahead", cluster.follower());

        cluster.advance(Duration.ofHours(101));
        assertThat(cluster.leader().bean(InternalNode.class).clusterTimeLead()).isLessThan(Duration.ofMinutes(1));
    }
}
