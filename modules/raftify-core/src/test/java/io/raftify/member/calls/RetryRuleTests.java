package io.raftify.member.calls;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class RetryRuleTests {

    private static final long SEED = Long.getLong("raftify.test.seed", 1);

    @Test
    void pausesGrowToTheirLimitAndApplyOnlyToTheLeaderThatHasFailed() {
        System.out.println("-Draftify.test.seed=" + SEED);
        Random random = new Random(SEED);
        long longest = MILLISECONDS.toNanos(RetryRule.LONGEST_PAUSE_MILLIS);
        for (int call = 0; call < 100; call++) {
            RetryRule rule = new RetryRule();
            long now = random.nextBoolean() ? random.nextLong() : Long.MAX_VALUE - longest;
            assertThat(rule.allows("n1", now)).isTrue();
            for (int attempt = 1; attempt <= 70; attempt++) {
                String leader = "n" + random.nextInt(2);
                rule.attemptBegun();
                long end = rule.pause(leader, now, random);

                assertThat(end - now).isBetween(attempt > 5 ? longest / 2 : 1, attempt == 1 ? longest / 20 : longest);
                assertThat(rule.allows(leader, end - 1)).isFalse();
                assertThat(rule.allows(leader, end)).isTrue();
                assertThat(rule.allows("another", now)).isTrue();
                now = end;
            }
        }
    }

    @Test
    void commandLosesItsPositionAfterRepeatedFailuresOfTheTransport() {
        RetryRule rule = new RetryRule();
        for (int failure = 0; failure < RetryRule.FAILURES_IN_ORDER; failure++) {
            assertThat(rule.transportFailed()).isTrue();
        }
        assertThat(rule.transportFailed()).isFalse();
    }
}
