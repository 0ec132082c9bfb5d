package io.raftify.test;

import io.raftify.test.TaskRounds.Fault;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/**
 * Effects and recurring tasks on three members: non-overlap, order, recurrence and dead letters.
 *
 * <p>Some of the effects and timers throw. Each round blocks one effect while it is running, and then injects a fault, such as a kill of
 * the leader. For a longer series, pass {@code -Draftify.test.round-count=100 -Draftify.test.seed=7}.
 */
@NullMarked
@RaftClusterTest(
        storage = "lmdb",
        timeout = "120s",
        properties = {"raftify.proposal.timeout=3s", "raftify.snapshot.entries=100", "raftify.effects.drain-timeout=60s"
        })
@Import(TaskWorkload.class)
@Tag("extended")
class TaskFaultTests {

    private static final TaskReceiver RECEIVER = new TaskReceiver();

    @TestConfiguration(proxyBeanMethods = false)
    static class Shared {
        @Bean
        TaskReceiver receiver() {
            return RECEIVER;
        }
    }

    @Test
    void guaranteesHoldAcrossALeadershipTransfer(RaftCluster cluster) throws IOException {
        try (TaskRounds rounds = new TaskRounds(cluster, RECEIVER)) {
            rounds.run(Fault.TRANSFER);
            rounds.retryDeadLetters();
        }
    }

    @Test
    @Tag("slow")
    void guaranteesHoldUnderEveryFault(RaftCluster cluster) throws IOException {
        try (TaskRounds rounds = new TaskRounds(cluster, RECEIVER)) {
            rounds.runEveryFault();
            rounds.retryDeadLetters();
        }
    }
}
