package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.member.FreePorts;
import io.raftify.node.RaftNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** How {@code raftify.compatibility} limits the format level. */
@Tag("extended")
class CompatibilityLevelTests {

    private static final String PREVIEW_4 = "raftify.compatibility=preview-4";
    private static final String WARNING = "compatibilityLimited";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    Path directory;

    private final int port = FreePorts.one();

    static class Counter {

        @ReplicatedState
        private int count;

        @ReplicatedCommand("counter.add")
        public int add() {
            return ++count;
        }
    }

    @ParameterizedTest
    @CsvSource({"preview-3, 4", "preview-4, 3", "preview-5, 4", "'', 4"})
    void onlyPreview4LimitsTheLevelOfANewCluster(String release, int level) {
        afterACommand(
                node -> {
                    assertThat(node.upgradeFormat(TIMEOUT).join()).isFalse();
                    assertThat(node.formatLevel()).isEqualTo(level);
                    assertThat(node.warnings()).doesNotContainKey(WARNING);
                },
                "raftify.compatibility=" + release);
    }

    @Test
    void explicitLevelTakesPrecedenceAndRaisesNoWarning() {
        afterACommand(node -> assertThat(node.formatLevel()).isEqualTo(2), PREVIEW_4, "raftify.format.max-level=2");

        afterACommand(
                node -> {
                    assertThat(node.upgradeFormat(TIMEOUT).join()).isTrue();
                    assertThat(node.formatLevel()).isEqualTo(4);
                    assertThat(node.warnings()).doesNotContainKey(WARNING);
                },
                PREVIEW_4,
                "raftify.format.max-level=4");
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void memberWarnsIfItsClusterIsAlreadyAtAHigherLevel(CapturedOutput output) {
        afterACommand(node -> assertThat(node.formatLevel()).isEqualTo(4));

        afterACommand(
                node -> assertThat(node.warnings().get(WARNING))
                        .contains(PREVIEW_4, "format level 4", "@Retryable", "raftify.format.max-level=4"),
                PREVIEW_4);
        assertThat(output).contains(PREVIEW_4 + " cannot restore");
    }

    private void afterACommand(Consumer<RaftNode> check, String... properties) {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(RaftifyAutoConfiguration.class))
                .withBean(Counter.class)
                .withPropertyValues(
                        "raftify.node-id=n1",
                        "raftify.data-dir=" + directory,
                        "raftify.cluster.peers.n1=127.0.0.1:" + port,
                        "raftify.proposal.timeout=60s")
                .withPropertyValues(properties)
                .run(context -> {
                    RaftNode node = context.getBean(RaftNode.class);
                    await().atMost(TIMEOUT).until(() -> node.status().caughtUp());
                    context.getBean(Counter.class).add();
                    check.accept(node);
                });
    }
}
