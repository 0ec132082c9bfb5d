package io.raftify.test;

import static io.raftify.test.RaftifyAssertions.assertThatBean;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** The assertions on a bean whose commands schedule the tasks of other beans. */
@NullMarked
@Tag("extended")
class MissingHandlerTests {

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void theDeterminismCheckSkipsTheTask(CapturedOutput output) {
        assertThatBean(Payments.class).isDeterministicUnder(payments -> {
            assertThat(payments.pay(null)).isEqualTo(1);
            await().atMost(Duration.ofSeconds(30)).until(() -> output.getAll().contains("'receipt' was skipped"));
            assertThat(payments.pay(null)).isEqualTo(2);
        });
    }

    @Test
    void aComputedNameNeedsItsHandler() {
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        assertThatBean(Payments.class).isDeterministicUnder(payments -> payments.remind("mail", null)))
                .withMessageContainingAll("'remind.mail'", ".with(...)");
    }

    @Test
    void aRecordingNeedsTheHandler(@TempDir Path data) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> assertThatBean(Payments.class).recordTo(data, payments -> payments.pay(null)))
                .withMessageContainingAll("'receipt'", ".with(...)");
    }

    static class Payments {
        @ReplicatedState
        private int count;

        @ReplicatedCommand("payments.pay")
        public int pay(@Nullable CommandContext context) {
            requireNonNull(context).schedule("receipt", "p" + count, Duration.ZERO);
            return ++count;
        }

        @ReplicatedCommand("payments.remind")
        public void remind(String channel, @Nullable CommandContext context) {
            requireNonNull(context).schedule("remind." + channel, "all", Duration.ZERO);
        }
    }
}
