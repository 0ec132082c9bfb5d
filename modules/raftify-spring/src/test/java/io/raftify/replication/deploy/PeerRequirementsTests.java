package io.raftify.replication.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.wire.StandingReport;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** {@code PlainSpringMembersTests} judges the reports of running members. */
@NullMarked
class PeerRequirementsTests {

    private final StandingReport.Builder report = StandingReport.newBuilder()
            .setBuild(7)
            .setMayStandBy(true)
            .setPreparation(StandingReport.Preparation.getDefaultInstance());

    private static @Nullable String refusal(byte[] sent) {
        return PeerRequirements.refusal(PeerRequirements.parse(sent));
    }

    private static @Nullable String refusal(StandingReport.Builder sent) {
        return refusal(sent.build().toByteArray());
    }

    @Test
    void peerWithTheRulesAndStandbysIsAccepted() {
        assertThat(refusal(report)).isNull();
    }

    @Test
    void peerWithoutAReadableReportIsRefused() {
        assertThat(refusal(new byte[0])).contains("wraps", "HistoryGuard.start()", "Stop all members gracefully");
        assertThat(refusal(new byte[] {(byte) 0xff})).isEqualTo(refusal(new byte[0]));
    }

    @Test
    void peerOfPreview6IsRefused() {
        assertThat(refusal(report.clearPreparation())).contains("preview 6", "preview 11 first");
    }

    @Test
    void peerWithoutStandbysIsRefused() {
        assertThat(refusal(report.setMayStandBy(false)))
                .contains("raftify.deployment.standby=false", "back to preview 11");
    }

    @Test
    void peerThatKnowsAMemberWithoutTheRulesIsRefused() {
        assertThat(refusal(report.setKnowsEarlierRelease(true)))
                .contains("knows a member without", "even if it is down");
    }
}
