package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import tools.jackson.databind.json.JsonMapper;

@SuppressWarnings("deprecation")
class DeprecatedApiTests {

    @Test
    void reusedKeyIsCaughtUnderBothNames() {
        context(Counter.class).run(context -> {
            Counter counter = context.getBean(Counter.class);
            counter.add("key", 1);

            assertThatThrownBy(() -> counter.add("key", 2))
                    .isInstanceOf(IdempotencyKeyReusedException.class)
                    .isInstanceOf(io.raftify.node.IdempotencyKeyReusedException.class);
        });
    }

    @Test
    void callerPositionTracksCommandsAcrossThreadsAndSharesTokens() {
        context(Counter.class).run(context -> {
            Counter counter = context.getBean(Counter.class);
            try (SessionToken outer = SessionToken.begin()) {
                String token;
                try (CallerPosition position = CallerPosition.begin()) {
                    Runnable task = () -> counter.add("a", 1);
                    CompletableFuture.runAsync(position.wrap(task)).join();
                    long first = position.index();
                    assertThat(first).isPositive();
                    assertThat(position.wrap(() -> counter.add("b", 1)).call()).isEqualTo(2);
                    assertThat(position.index()).isGreaterThan(first);
                    token = position.token();
                }
                assertThat(outer.token()).isEqualTo(token);
            }
            try (CallerPosition resumed = CallerPosition.resume("v1-42")) {
                assertThat(resumed.index()).isEqualTo(42);
            }
        });
    }

    @Test
    void listenerLambdaComparesWithFate() {
        List<Boolean> succeeded = new ArrayList<>();
        CommandListener listener = (command, fate, duration) -> succeeded.add(fate == CommandListener.Fate.VALUE);

        context(Counter.class)
                .withBean(CommandListener.class, () -> listener)
                .run(context -> context.getBean(Counter.class).add("key", 1));

        assertThat(succeeded).containsExactly(true);
    }

    @Test
    void upcasterFactoryAppliesItsFunction() {
        CommandUpcaster upcaster = CommandUpcaster.of("add", 1, arguments -> arguments.add(7));

        assertThat(upcaster).isEqualTo(new CommandUpcaster("add", 1, upcaster.upcast()));
        assertThat(upcaster.upcast(new JsonMapper().createArrayNode())).hasToString("[7]");
    }

    @Test
    void methodConstructorDescribesANonAtomicCommand() {
        context(Counter.class).run(context -> {
            ReplicatedMethod add =
                    context.getBean(ReplicatedBeans.class).commands().get(0);

            assertThat(new ReplicatedMethod(
                            "add",
                            1,
                            null,
                            add.beanName(),
                            Counter.class,
                            add.method(),
                            add.argumentTypes(),
                            int.class,
                            -1,
                            0))
                    .isEqualTo(add);
        });
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void settingsIgnoreGiveUpAfterWithAWarning(CapturedOutput output) {
        Duration timeout = Duration.ofSeconds(40);
        Duration giveUp = ReplicationSettings.giveUpAfter(timeout);
        ReplicationSettings settings =
                new ReplicationSettings("n1", timeout, timeout, giveUp, DeterminismCheck.FAIL, Path.of("d"));

        assertThat(settings)
                .isEqualTo(new ReplicationSettings("n1", timeout, timeout, DeterminismCheck.FAIL, Path.of("d")));
        assertThat(settings.evidence()).isEqualTo(Path.of("d"));
        assertThat(settings.giveUpAfter()).isZero();
        assertThat(giveUp).hasSeconds(80);
        assertThat(ReplicationSettings.givesUpTooEarly(giveUp, timeout)).isFalse();
        assertThat(ReplicationSettings.givesUpTooEarly(timeout, timeout)).isTrue();
        assertThat(output).contains("ignores giveUpAfter");
    }

    static class Counter {
        @ReplicatedState
        private int count;

        @ReplicatedCommand("add")
        public int add(@IdempotencyKey String key, int amount) {
            count += amount;
            return count;
        }
    }
}
