package com.example.shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterNode;
import io.raftify.test.RaftClusterTest;
import org.junit.jupiter.api.Test;
import org.springframework.test.context.TestPropertySource;

@TestPropertySource(properties = {"raftify.proposal.timeout=30s", "raftify.read.timeout=30s"})
@RaftClusterTest(nodes = 3)
class InventoryClusterTests {

    @Test
    void survivesAPartition(RaftCluster cluster) {
        RaftClusterNode isolated = cluster.leader();
        cluster.cut(isolated);
        cluster.leader().bean(Inventory.class).add("pen", 5);
        cluster.heal();
        cluster.awaitAgreement();
        assertThat(isolated.bean(Inventory.class).available("pen")).isEqualTo(5);
    }
}
