package io.raftify.actuate;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.node.NodeStatus;
import io.raftify.node.PeerStatus;
import io.raftify.node.Role;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ElectionGraceTests {

    private long now;
    private final ElectionGrace grace = new ElectionGrace(() -> now);

    @Test
    void memberStaysReadyOnlyThroughAShortElection() {
        assertThat(isReadyWithoutLeader(Role.FOLLOWER, true))
                .as("never had a leader")
                .isFalse();
        grace.leaderChanged(1, "n2");
        assertThat(isReadyWithoutLeader(Role.FOLLOWER, true)).isTrue();
        now += Duration.ofSeconds(3).toNanos();
        grace.leaderChanged(2, null);
        assertThat(isReadyWithoutLeader(Role.FOLLOWER, true)).isFalse();
    }

    @Test
    void memberThatCannotExpectALeaderGetsNoGrace() {
        grace.leaderChanged(1, "n2");
        assertThat(isReadyWithoutLeader(Role.FOLLOWER, false)).isFalse();
        assertThat(isReadyWithoutLeader(Role.LEARNER, false)).isFalse();
        assertThat(isReadyWithoutLeader(Role.REMOVED, true)).isFalse();
    }

    private boolean isReadyWithoutLeader(Role role, boolean connected) {
        PeerStatus peer = new PeerStatus(
                "n2", true, "n2:1", connected, Role.FOLLOWER, 1L, 1L, 1L, 1L, 0L, null, Duration.ZERO, null);
        NodeStatus status = new NodeStatus(
                "n1", "test", role, 1, null, 1, 1, 1, 1, 0, 0, null, 0, true, List.of(peer), null, null, null);
        return grace.readiness(status).ready();
    }
}
