package io.raftify.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.node.RaftNode;
import io.raftify.test.TaskRounds.Fault;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/** The rounds of {@link TaskFaultTests} on a cluster that begins at format level 2. */
@NullMarked
@RaftClusterTest(
        storage = "lmdb",
        timeout = "120s",
        properties = {"raftify.proposal.timeout=3s", "raftify.snapshot.entries=100", "raftify.effects.drain-timeout=60s"
        })
@Import(TaskWorkload.class)
@Tag("slow")
class TaskUpgradeFaultTests {

    private static final TaskReceiver RECEIVER = new TaskReceiver();

    private static volatile int maxLevel = 2;

    @TestConfiguration(proxyBeanMethods = false)
    static class Shared {
        @Bean
        TaskReceiver receiver() {
            return RECEIVER;
        }
    }

    @DynamicPropertySource
    static void limitFormatLevel(DynamicPropertyRegistry registry) {
        registry.add("raftify.format.max-level", () -> maxLevel);
    }

    @Test
    void guaranteesHoldBeforeDuringAndAfterTheUpgrade(RaftCluster cluster) throws IOException {
        try (TaskRounds rounds = new TaskRounds(cluster, RECEIVER)) {
            rounds.runEveryFault();
            maxLevel = 3;
            for (RaftClusterNode node : cluster.nodes()) {
                cluster.restart(node);
                cluster.restore();
            }
            assertThat(cluster.leader().bean(RaftNode.class).formatLevel()).isEqualTo(2);

            rounds.run(Fault.UPGRADE);
            rounds.run(Fault.KILL_ALL);
            rounds.run(Fault.LOST_DISK);
            rounds.retryDeadLetters();
        }
    }
}
