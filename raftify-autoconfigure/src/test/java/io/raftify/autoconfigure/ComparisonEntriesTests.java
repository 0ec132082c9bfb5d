package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.NodeStatus;
import io.raftify.node.RaftNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;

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
            RaftNode node = members.bean(leader, RaftNode.class);
            Counter counter = members.bean(leader, Counter.class);
            MeterRegistry meters = members.bean(leader, MeterRegistry.class);
            long commits = meters.get("raftify.commit").timer().count();
            long applications = meters.get("raftify.apply").timer().count();

            int commands = 0;
            long stored;
            do {
                assertThat(++commands)
                        .as("tries until a comparison follows the snapshot")
                        .isLessThan(20);
                long command = counter.add(null);
                stored = node.snapshot().join();
                await().atMost(PATIENCE).until(() -> node.status().appliedIndex() >= command + 2);
            } while (node.status().appliedIndex() == stored);

            assertThat(meters.get("raftify.commit").timer().count()).isEqualTo(commits + commands);
            assertThat(meters.get("raftify.apply").timer().count()).isEqualTo(applications + commands);
            NodeStatus idle = node.status();
            assertThat(idle.snapshotIndex()).isEqualTo(idle.appliedIndex());

            long later = counter.add(null);
            await().atMost(PATIENCE).until(() -> node.status().appliedIndex() > later);
            assertThat(node.status().snapshotIndex()).isBetween(idle.snapshotIndex(), later - 1);
        }
    }
}
