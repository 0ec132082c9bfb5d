package io.raftify.replication.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftify.replication.wire.BusinessException;
import io.raftify.replication.wire.CommandOutcome;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class RetriedOutcomesTests {

    private static final Set<Integer> PAY = Set.of("pay".hashCode());

    private final RetriedOutcomes retried = new RetriedOutcomes();

    @Test
    void losesOnlyTheExceptionsThatASealContradicts() {
        List.of(1, 3, 6).forEach(index -> retried.computed(declined(index)));

        retried.sealed(2, Set.of());
        retried.sealed(5, PAY);
        retried.sealed(7, Set.of());

        assertThat(List.of(1, 3, 6))
                .filteredOn(index -> isLost(declined(index)))
                .containsExactly(3);
        assertThat(isLost(declined(4).toBuilder().setValue(ByteString.EMPTY).build()))
                .isFalse();
    }

    @Test
    void lossLastsUntilACopyReplacesItsRow() {
        retried.computed(declined(3));
        retried.sealed(4, PAY);

        retried.restore(retried.lost(), 0);
        assertThat(isLost(declined(3))).as("after its own snapshot").isTrue();
        retried.restore(List.of(), 9);
        assertThat(isLost(declined(3))).as("after a copy of later rows").isTrue();
        retried.restore(List.of(), 2);
        assertThat(isLost(declined(3))).isFalse();
    }

    private boolean isLost(CommandOutcome outcome) {
        return Arrays.equals(
                retried.forCaller(outcome.toByteArray()),
                RetriedOutcomes.unavailable(outcome).toByteArray());
    }

    private static CommandOutcome declined(long index) {
        return CommandOutcome.newBuilder()
                .setIndex(index)
                .setCommand("pay")
                .setException(BusinessException.newBuilder().setType("Declined"))
                .build();
    }
}
