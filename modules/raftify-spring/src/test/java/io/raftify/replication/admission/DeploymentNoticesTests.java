package io.raftify.replication.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.upgrade.PeerNames;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** A member reports only the kinds of difference that a peer's build really has. */
@NullMarked
class DeploymentNoticesTests {

    private static final String SELL = "command 'tickets.sell' version 1";

    @Test
    void aMissingCommandIsReportedWithoutMentioningParameters() {
        assertThat(notices(List.of(SELL), List.of()))
                .singleElement()
                .asString()
                .startsWith("n2 runs another build, without the " + SELL)
                .contains("normal during a deployment", "Deploy the same build")
                .doesNotContain("parameters", "[");
    }

    @Test
    void otherParametersAreReportedWithoutMentioningAMissingCommand() {
        assertThat(notices(List.of(), List.of(SELL)))
                .singleElement()
                .asString()
                .startsWith("n2 runs another build, with other parameters for the " + SELL)
                .doesNotContain("without", "[");
    }

    @Test
    void aBuildThatHasEverythingIsNotReported() {
        assertThat(notices(List.of(), List.of())).isEmpty();
    }

    private static List<String> notices(List<String> lacks, List<String> differs) {
        var difference = new PeerNames.Difference(new TreeSet<>(lacks), new TreeSet<>(differs), new byte[0]);
        return CommandAdmission.deploymentNotices("n2", difference);
    }
}
