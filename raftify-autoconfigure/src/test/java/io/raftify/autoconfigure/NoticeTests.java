package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftify.actuate.ClusterMetrics;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.member.FreePorts;
import io.raftify.seam.InternalNode;
import io.raftify.statistics.Statistics;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Advice about code and settings stays in the status, but does not count in {@code raftify.warnings}. */
@NullMarked
@Tag("extended")
class NoticeTests {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(AopAutoConfiguration.class, RaftifyAutoConfiguration.class))
            .withPropertyValues(
                    "raftify.standalone=true",
                    "raftify.determinism.check=warn",
                    "raftify.storage.type=memory",
                    "raftify.cluster.peers.n1=127.0.0.1:" + FreePorts.one());

    static class Tickets {

        private final Statistics statistics;

        @ReplicatedState
        private int last;

        Tickets(Statistics statistics) {
            this.statistics = statistics;
        }

        @ReplicatedCommand("tickets.next")
        public int next() {
            last += statistics.count();
            return last;
        }
    }

    @Test
    void findingOfTheStartupCheckIsShownButNotCounted() {
        runner.withUserConfiguration(Statistics.class, Tickets.class).run(context -> {
            InternalNode node = context.getBean(InternalNode.class);
            assertThat(node.warnings()).containsKey("determinism");
            assertThat(counted(node)).isZero();
        });
    }

    @Test
    void warningCountsBesideANoticeOfTheSameName() {
        runner.run(context -> {
            InternalNode node = context.getBean(InternalNode.class);
            node.addNotice("checkSkipped", () -> "Advice.");
            assertThat(counted(node)).isZero();

            node.addWarning("checkSkipped", () -> "Danger.");

            assertThat(counted(node)).isOne();
            assertThat(node.warnings()).containsEntry("checkSkipped", "Danger. Advice.");
        });
    }

    private static double counted(InternalNode node) {
        MeterRegistry registry = new SimpleMeterRegistry();
        new ClusterMetrics(node, () -> null).bindTo(registry);
        return registry.get("raftify.warnings").gauge().value();
    }
}
