package io.raftify.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.RaftNode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;

/** A build adds a field whose initial value has equal objects, which a digest counts once. No command touches that field. */
@NullMarked
@Tag("extended")
@RaftClusterTest(nodes = 1, classes = NewFieldWithEqualObjectsTests.Before.class)
class NewFieldWithEqualObjectsTests {

    static class Lane {
        final List<String> cars = new ArrayList<>();
    }

    static class Till {

        @ReplicatedState
        int count;

        @ReplicatedCommand("till.add")
        public int add() {
            return ++count;
        }
    }

    static class TillWithLanes extends Till {

        @ReplicatedState
        final List<Lane> lanes = new ArrayList<>(List.of(new Lane(), new Lane()));
    }

    @EnableAutoConfiguration
    static class Before {

        @Bean
        Till till() {
            return new Till();
        }
    }

    @EnableAutoConfiguration
    static class After {

        @Bean
        TillWithLanes till() {
            return new TillWithLanes();
        }
    }

    @Test
    void earlierBuildContinuesAfterAKill(RaftCluster cluster) {
        RaftClusterNode node = cluster.leader();
        node.bean(Till.class).add();
        node.bean(RaftNode.class).snapshot().join();
        cluster.deploy(ApplicationVersion.of(After.class), node);
        node.bean(Till.class).add();

        cluster.kill(node);
        cluster.deploy(ApplicationVersion.current(), node);

        assertThat(node.bean(Till.class).add()).isEqualTo(3);
    }
}
