package io.raftify.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.deployment.OrderlyDeployment.Plan;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Deploys one edit without faults. The parameter is the number of members that are replaced before the leader.
 *
 * <p>The tests of this module compile two builds of a small ledger application, one with some edits and one without. They move three member
 * processes from one build to the other, one at a time. Meanwhile, members and clients make calls and set timers. The history must be
 * linearizable, and each timer must fire once. Logs and calls are kept in {@code target/deployments}.
 *
 * <p>This test deploys a changed rule, and a new field of an argument. No lock may be lost, and no call may fail. Once a call has got the
 * new rule, no later call may get the old one.
 */
@Tag("slow")
@DisabledOnOs(OS.WINDOWS)
class RollingDeploymentTests {

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void ruleThatIsFirstMetDuringTheSwitchTakesNoAnswerBack(int leaderAt) throws IOException {
        Audit audit = OrderlyDeployment.run("late-rule", leaderAt, Plan.RULE_MET_LATE, EnumSet.of(Edit.LIMIT));
        assertThat(audit.periods(Edit.LIMIT)).isIn(List.of(true), List.of(false, true));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void ruleThatIsMetAllTheTimeAppliesFromOnePointOn(int leaderAt) throws IOException {
        Audit audit = OrderlyDeployment.run("rule", leaderAt, Plan.FORWARD, EnumSet.of(Edit.LIMIT));
        assertThat(audit.periods(Edit.LIMIT)).containsExactly(false, true);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void argumentWithANewNullFieldFailsNoCall(int leaderAt) throws IOException {
        Audit audit = OrderlyDeployment.run("field", leaderAt, Plan.FORWARD, EnumSet.of(Edit.ARGUMENT_FIELD));
        assertThat(audit.periods(Edit.LIMIT)).containsExactly(false);
    }
}
