package io.raftify.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.deployment.OrderlyDeployment.Plan;
import java.io.IOException;
import java.util.EnumSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Deploys a command's new version and rolls it back. The parameter is the number of members that are replaced before the leader.
 *
 * <p>No lock may be lost. No call may fail, unless the majority lacks its {@code version}. The new rule must apply for one period without a
 * gap.
 */
@Tag("slow")
@DisabledOnOs(OS.WINDOWS)
class VersionRollbackTests {

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void newVersionWorksOnceAMajorityHasItAndCanBeRolledBack(int leaderAt) throws IOException {
        Audit audit =
                OrderlyDeployment.run("version", leaderAt, Plan.FORWARD_AND_BACK, EnumSet.of(Edit.LIMIT, Edit.VERSION));
        assertThat(audit.periods(Edit.LIMIT)).containsExactly(false, true, false);
    }
}
