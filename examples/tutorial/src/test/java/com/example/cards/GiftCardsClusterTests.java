package com.example.cards;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterNode;
import io.raftify.test.RaftClusterTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
@RaftClusterTest(nodes = 3)
class GiftCardsClusterTests {

    @Test
    void retryAfterACrashIsChargedOnce(RaftCluster cluster) {
        RaftClusterNode first = cluster.leader();
        first.bean(GiftCards.class).issue("c1", 100);
        first.bean(GiftCards.class).spend("p1", "c1", 30, null);

        cluster.kill(first);

        GiftCards survivor = cluster.leader().bean(GiftCards.class);
        assertThat(survivor.spend("p1", "c1", 30, null)).isEqualTo(70);
        assertThat(survivor.balance("c1")).isEqualTo(70);

        cluster.restart(first);
        cluster.awaitAgreement();
    }
}
