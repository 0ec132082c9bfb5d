package io.raftify.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.deployment.DayPlan.Fault;
import io.raftify.deployment.DayPlan.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;

class DayPlanTests {

    @Test
    void everySeedHasEachKindOfFaultAndTwoSeedsHaveBothRollouts() {
        for (long seed = -40; seed <= 40; seed++) {
            DayPlan plan = DayPlan.of(seed);
            assertThat(plan).isEqualTo(DayPlan.of(seed));
            assertThat(plan.faults()).extracting(Fault::kind).contains(Kind.values());
            assertThat(List.of(plan.edit(), DayPlan.of(seed + 1).edit()))
                    .containsExactlyInAnyOrder(Edit.FEE, Edit.REFACTORING);
        }
    }
}
