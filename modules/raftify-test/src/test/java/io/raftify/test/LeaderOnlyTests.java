package io.raftify.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.raftify.leadership.LeaderChanged;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** What every member is told to do, and one does. */
@RaftClusterTest
class LeaderOnlyTests {

    RaftCluster cluster;

    private void sweepEverywhere() {
        cluster.nodes().forEach(node -> node.bean(Janitor.class).sweep());
    }

    private List<RaftClusterNode> sweepers() {
        return cluster.nodes().stream()
                .filter(node -> !node.bean(Janitor.class).rounds().isEmpty())
                .toList();
    }

    @Test
    void theLeaderWorksWithATokenThatGrowsAndIsCutOffFromItWhenItLeadsNoMore() {
        RaftClusterNode first = cluster.awaitLeader();
        await().atMost(Duration.ofSeconds(20)).untilAsserted(() -> {
            sweepEverywhere();
            assertThat(sweepers()).contains(first);
        });
        OptionalLong before = first.bean(Janitor.class).rounds().get(0);
        assertThat(before).hasValue(first.status().term());

        cluster.cut(first);

        RaftClusterNode second = cluster.awaitLeader();
        int worked = first.bean(Janitor.class).rounds().size();
        await().atMost(Duration.ofSeconds(20)).untilAsserted(() -> {
            sweepEverywhere();
            assertThat(second.bean(Janitor.class).rounds()).isNotEmpty();
        });
        assertThat(first.bean(Janitor.class).rounds()).hasSize(worked);
        assertThat(second.bean(Janitor.class).rounds().get(0).getAsLong()).isGreaterThan(before.getAsLong());
        await().atMost(Duration.ofSeconds(20))
                .untilAsserted(
                        () -> assertThat(second.bean(Janitor.class).leaders()).anyMatch(LeaderChanged::here));
        cluster.heal();
    }

    @Test
    void aMethodThatReturnsSomethingIsRefusedOnEveryMember() {
        cluster.nodes()
                .forEach(node -> assertThatIllegalStateException()
                        .isThrownBy(() -> node.bean(Janitor.class).report())
                        .withMessageContaining("returns nothing"));
    }
}
