package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftify.actuate.BackupTrigger;
import io.raftify.actuate.OperatorCheck;
import io.raftify.actuate.RaftEndpoint;
import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.NodeStatus;
import io.raftify.replication.ReplicatedStateMachine;
import io.raftify.replication.deploy.Deployment;
import io.raftify.seam.InternalNode;
import io.raftify.seam.Referee;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.StaticApplicationContext;

/** The entries by which members compare their states do not look like work of the application. */
@NullMarked
@Tag("slow")
class ComparisonEntriesTests {

    private static final Duration PATIENCE = Duration.ofMinutes(1);

    static class Counter {
        @ReplicatedState
        int count;

        @ReplicatedCommand("counter.add")
        public long add(@Nullable CommandContext context) {
            count++;
            return Objects.requireNonNull(context).index();
        }
    }

    @EnableAutoConfiguration
    static class Application {
        @Bean
        Counter counter() {
            return new Counter();
        }
    }

    @Test
    void theyAreNoSamplesAndDoNotOutdateASnapshot(@TempDir Path directory) throws Exception {
        try (Members members = new Members(3, directory, Application.class).start()) {
            members.bean("n1", Counter.class).add(null);
            String leader = Objects.requireNonNull(members.status("n1").leaderId());
            InternalNode node = members.bean(leader, InternalNode.class);
            Counter counter = members.bean(leader, Counter.class);
            MeterRegistry meters = members.bean(leader, MeterRegistry.class);
            long commits = meters.get("raftify.commit").timer().count();
            long applications = meters.get("raftify.apply").timer().count();

            long command = counter.add(null);
            long stored = node.snapshot().join();
            await().atMost(PATIENCE).until(() -> node.status().appliedIndex() >= command + 2);

            assertThat(meters.get("raftify.commit").timer().count()).isEqualTo(commits + 1);
            assertThat(meters.get("raftify.apply").timer().count()).isEqualTo(applications + 1);
            assertThat(stored).as("the snapshot includes a mark and its seal").isGreaterThanOrEqualTo(command + 2);
            assertStaysCurrent(node, stored);

            ((Deployment) Referee.of(members.bean(leader, ReplicatedStateMachine.class))).requestMark();
            await().atMost(PATIENCE).until(() -> node.status().appliedIndex() == stored + 2);
            assertThat(node.status().snapshotIndex())
                    .as("after a late comparison")
                    .isEqualTo(stored);
            assertThat(new RaftEndpoint(
                                    node,
                                    List::of,
                                    Object::toString,
                                    event -> {},
                                    OperatorCheck.of(new StaticApplicationContext()),
                                    List::of,
                                    BackupTrigger.NONE)
                            .raft()
                            .snapshotIndex())
                    .isEqualTo(stored + 2);

            long later = counter.add(null);
            assertThat(node.coveredIndex()).isEqualTo(stored + 2);
            InternalNode follower = members.bean(leader.equals("n1") ? "n2" : "n1", InternalNode.class);
            follower.awaitApplied(later, PATIENCE).join();
            assertStaysCurrent(follower, follower.snapshot().join());
        }
    }

    private static void assertStaysCurrent(InternalNode node, long stored) {
        await().during(Duration.ofSeconds(1)).atMost(PATIENCE).untilAsserted(() -> {
            NodeStatus idle = node.status();
            assertThat(idle.snapshotIndex()).isEqualTo(stored).isEqualTo(idle.appliedIndex());
        });
    }
}
