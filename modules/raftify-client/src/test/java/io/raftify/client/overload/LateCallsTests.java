package io.raftify.client.overload;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class LateCallsTests {

    private final LateCalls rule = new LateCalls();

    @Test
    void marginAppliesOnlyWhileRefusalsLast() {
        assertThat(refuses(5_000, 300, 0)).isFalse();
        assertThat(refuses(5_000, 200, 0)).isTrue();

        assertThat(refuses(5_000, 1_400, 500)).isTrue();
        assertThat(refuses(5_000, 1_600, 500)).isFalse();

        assertThat(refuses(5_000, 300, 1_500)).isFalse();
    }

    @Test
    void commandNeedsTheTimeThatRecentAnswersTook() {
        for (long now = -3_000; now < 0; now++) {
            rule.answered(MILLISECONDS.toNanos(now - 800), MILLISECONDS.toNanos(now));
        }

        assertThat(refuses(5_000, 900, 0)).isFalse();
        assertThat(refuses(200, 190, 0)).as("a call that has hardly waited").isFalse();
        assertThat(refuses(5_000, 700, 0)).isTrue();
    }

    @Test
    void stallGetsNoCommandRefused() {
        for (int answer = 0; answer < 900; answer++) {
            rule.answered(0, MILLISECONDS.toNanos(3_000 + answer / 10));
        }

        assertThat(refuses(4_000, 900, 3_100)).isFalse();
    }

    @Test
    void impatientCallGetsNoPatientOneRefused() {
        assertThat(refuses(200, -3_000, 0)).isTrue();

        assertThat(refuses(5_000, 600, 10)).isFalse();
    }

    private boolean refuses(long timeoutMillis, long leftMillis, long nowMillis) {
        return rule.refuses(
                MILLISECONDS.toNanos(timeoutMillis), MILLISECONDS.toNanos(leftMillis), MILLISECONDS.toNanos(nowMillis));
    }
}
