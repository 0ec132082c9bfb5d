package io.raftify.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status.Code;
import io.raftify.client.RetryRule.Decision;
import io.raftify.client.RetryRule.Target;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class RetryRuleTests {

    private static final long MILLI = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long TIMEOUT = 6_000 * MILLI;

    private final FateRecord<FateRecord.Attempt> record = new FateRecord<>(false);
    private final RetryRule<String> rule = new RetryRule<>(record, TIMEOUT, TIMEOUT / 3, 0);

    @Test
    void pausesAfterRefusalsGrowUpToALimit() {
        assertThat(refusedByMember(0).wakeAt()).isEqualTo(100 * MILLI);
        assertThat(refusedByMember(1_000).wakeAt()).isEqualTo(1_200 * MILLI);
        assertThat(refusedByMember(2_000).wakeAt()).isEqualTo(2_400 * MILLI);
        assertThat(refusedByMember(3_000).wakeAt()).isEqualTo(3_400 * MILLI);
    }

    @Test
    void onlyTheFirstRetryAfterOneMembersRefusalIsFree() {
        refusedByMember(0);
        assertThat(rule.needsBudget()).isFalse();
        assertThat(rule.target()).isEqualTo(Target.NEXT_MEMBER);

        refusedByMember(100);
        assertThat(rule.needsBudget()).isTrue();
    }

    @Test
    void retryAfterTheClustersRefusalNeedsBudgetAndGoesToThePreferredMember() {
        fail(Code.ABORTED, Protocol.OVERLOADED, true, true, 0);

        assertThat(rule.needsBudget()).isTrue();
        assertThat(rule.target()).isEqualTo(Target.PREFERRED_MEMBER);
    }

    @Test
    void retryThatCanSettleAnUnknownOutcomeIsFree() {
        fail(Code.UNAVAILABLE, "", true, false, 0);
        fail(Code.ABORTED, Protocol.OVERLOADED, true, true, 100);

        assertThat(rule.needsBudget()).isFalse();
    }

    @Test
    void noRetryBeginsInTheLastTenthAfterARefusal() {
        assertThat(refusedByMember(5_000).retry()).isTrue();
        assertThat(refusedByMember(5_300).retry()).isFalse();
    }

    @Test
    void callThatNeedsAKeyReturnsToTheSameMemberAtOnce() {
        Decision<String> next = fail(Code.ABORTED, Protocol.KEY_REQUIRED, true, false, 5_999);

        assertThat(next.retry()).isTrue();
        assertThat(next.wakeAt()).isEqualTo(5_999 * MILLI);
        assertThat(rule.target()).isEqualTo(Target.SAME_MEMBER);
        assertThat(rule.hasTimedOut(TIMEOUT)).isFalse();
    }

    @Test
    void expiredCallIsRetriedOnlyIfItWasNotApplied() {
        assertThat(fail(Code.ABORTED, Protocol.EXPIRED, true, false, 0).retry()).isTrue();
        fail(Code.UNAVAILABLE, "", true, false, 100);

        assertThat(fail(Code.ABORTED, Protocol.EXPIRED, true, false, 200).retry())
                .isFalse();
    }

    @Test
    void memberThatIsDownDoesNotHideThatTheCallWaitsForADeployment() {
        fail(Code.ABORTED, Protocol.UNSUPPORTED_COMMAND, true, false, 0);

        assertThat(fail(Code.UNAVAILABLE, "", false, false, 100).reason()).isEqualTo(Protocol.UNSUPPORTED_COMMAND);
        assertThat(refusedByMember(200).reason()).isEqualTo(Protocol.OVERLOADED);
    }

    private Decision<String> refusedByMember(long atMillis) {
        return fail(Code.ABORTED, Protocol.OVERLOADED, true, false, atMillis);
    }

    /** An attempt begins and fails at that time. Its reason is its type. */
    private Decision<String> fail(Code code, String type, boolean sent, boolean ofCluster, long atMillis) {
        long now = atMillis * MILLI;
        FateRecord.Attempt attempt = new FateRecord.Attempt();
        rule.attemptBegins();
        record.begin(attempt);
        if (sent) {
            record.send(attempt);
        }
        record.failed(attempt, code);
        return rule.failed(new RetryRule.Failure<>(type, code, type, ofCluster, sent, now), now);
    }
}
