package io.raftify.replication.deploy;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.replication.wire.StandingReport;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Judges by a peer's report whether it follows the same rules of agreement as this member. */
@NullMarked
final class PeerRequirements {

    private PeerRequirements() {}

    /** An unreadable report counts as that of a peer without the rules. */
    static StandingReport parse(byte[] report) {
        try {
            return StandingReport.parseFrom(report);
        } catch (InvalidProtocolBufferException unreadable) {
            return StandingReport.getDefaultInstance();
        }
    }

    /** See {@link io.raftify.seam.PeerReferee#refusalOf}. */
    static @Nullable String refusal(StandingReport report) {
        if (report.getBuild() == 0) {
            return "does not compare its state by the rules of this release. It runs raftify preview 5 or earlier, wraps its"
                    + " state machine, or has not called HistoryGuard.start(). Stop all members gracefully, and start them with"
                    + " this release";
        }
        if (!report.hasPreparation()) {
            return "runs raftify preview 6, which cannot share a cluster with this release. Stop all members and start"
                    + " them with this release, or upgrade them to preview 11 first";
        }
        if (!report.getMayStandBy()) {
            return "has raftify.deployment.standby=false or raftify.compatibility=preview-4, so an edited command could give"
                    + " two answers. Roll the upgraded members back to preview 11, and deploy the removal of that"
                    + " property there first";
        }
        if (report.getKnowsEarlierRelease()) {
            return "does not compare its state by the rules of this release, because it knows a member without those rules."
                    + " Roll the upgraded members back to preview 11. Then upgrade that member to preview 11 or remove"
                    + " it, even if it is down";
        }
        return null;
    }
}
