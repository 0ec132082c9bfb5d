package io.raftify.replication.advice;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.springframework.resilience.annotation.ConcurrencyLimit;
import org.springframework.resilience.annotation.ConcurrencyLimitBeanPostProcessor;

@NullMarked
class CommandLimitTests {

    static class Limited {

        @ConcurrencyLimit(limit = 0, policy = ConcurrencyLimit.ThrottlePolicy.REJECT)
        public void never() {}

        @ConcurrencyLimit(limit = 1, policy = ConcurrencyLimit.ThrottlePolicy.REJECT)
        public void alone(Runnable action) {
            action.run();
        }
    }

    @Test
    void springMarksOnlyTheRejectionByALimitOfZero() {
        Limited limited = (Limited)
                new ConcurrencyLimitBeanPostProcessor().postProcessAfterInitialization(new Limited(), "limited");

        assertThatThrownBy(limited::never)
                .isInstanceOf(RejectedExecutionException.class)
                .hasMessageContaining(CommandLimit.LIMIT_OF_ZERO);
        assertThatThrownBy(() -> limited.alone(() -> limited.alone(() -> {})))
                .isInstanceOf(RejectedExecutionException.class)
                .hasMessageNotContaining(CommandLimit.LIMIT_OF_ZERO);
    }
}
