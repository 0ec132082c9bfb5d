package io.raftify.client;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class RetryBudgetTests {

    private final RetryBudget budget = new RetryBudget(0);

    @Test
    void successesAndTimeRefillItUpToItsLimit() {
        assertThat(takeAll(0)).isEqualTo(RetryBudget.MAX_RETRIES);

        budget.succeeded();
        assertThat(takeAll(0)).isOne();

        assertThat(takeAll(1)).isEqualTo(50);
        assertThat(takeAll(3_600)).isEqualTo(RetryBudget.MAX_RETRIES);
    }

    private int takeAll(long second) {
        int taken = 0;
        while (budget.take(SECONDS.toNanos(second))) {
            taken++;
        }
        return taken;
    }
}
