package io.raftify.replication.divergence;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.node.NodeStatus;
import io.raftify.node.PeerStatus;
import io.raftify.node.RaftNode;
import io.raftify.replication.divergence.Verification.Standing;
import io.raftify.replication.wire.Checkpoint;
import io.raftify.replication.wire.DigestReport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Announces this member's digests and how far they are verified, and reads those of its peers. Thread-safe. */
final class DigestExchange {

    private static final Logger log = LoggerFactory.getLogger(DivergenceWatch.class);

    /** Beside the digests, members announce what their builds have. */
    private static final int MOST_BYTES = 32 << 10;

    private final RaftNode member;
    private final Divergence divergence;
    private final Verification verification;
    private final Answers answers;
    private volatile DigestReport announced = DigestReport.getDefaultInstance();
    private volatile boolean unannounced;

    DigestExchange(RaftNode member, Divergence divergence, Verification verification, Answers answers) {
        this.member = member;
        this.divergence = divergence;
        this.verification = verification;
        this.answers = answers;
    }

    boolean isOutdated() {
        return !own().equals(announced);
    }

    /** Synchronized, so that an older report never replaces a newer one. */
    synchronized void announce() {
        announced = own();
        DigestReport.Builder own = announced.toBuilder();
        while (own.getCheckpointsCount() > 1 && own.build().getSerializedSize() > MOST_BYTES) {
            own.removeCheckpoints(0);
        }
        try {
            member.announce(DivergenceWatch.PART, own.build().toByteArray());
            unannounced = false;
        } catch (IllegalArgumentException tooMuch) {
            unannounced = true;
            log.warn(
                    "The digests of this member's state are not announced, so that it cannot be compared with that of others:"
                            + " {} Let the application announce less.",
                    tooMuch.getMessage());
        }
    }

    @Nullable String warning() {
        return unannounced
                ? "This member's state is not compared with that of others, because its digests do not fit into its announcements. Announce less."
                : null;
    }

    boolean verifiesItsState(String peer) {
        DigestReport report = announcedBy(peer);
        return report != null && report.hasVerifiedThrough();
    }

    /** Compares the effects of another build's commands with the digests of the peers that have verified them. */
    void verifyByPeers(NodeStatus status, PeerVersions versions) {
        for (PeerStatus peer : status.peers()) {
            DigestReport report = verification.hasForeignDoubt() ? announcedBy(peer.nodeId()) : null;
            if (report == null) {
                continue;
            }
            for (Checkpoint theirs : report.getCheckpointsList()) {
                long index = theirs.getIndex();
                if (index >= report.getVotesFrom() && index <= report.getVerifiedThrough()) {
                    divergence.digests().getCheckpointsList().stream()
                            .filter(mine -> mine.getIndex() == index)
                            .findFirst()
                            .map(mine -> versions.differences(mine, peer.nodeId(), theirs))
                            .ifPresent(fields -> verification.compared(index, peer.nodeId(), fields));
                }
            }
        }
    }

    DigestReport own() {
        DigestReport digests = divergence.digests();
        if (!answers.isActive()) {
            return digests;
        }
        int count = digests.getCheckpointsCount();
        Standing standing = verification
                .standing()
                .at(count == 0 ? 0 : digests.getCheckpoints(count - 1).getIndex());
        return digests.toBuilder()
                .setVerifiedThrough(divergence.reason() == null ? standing.verified() : 0)
                .setCheckedThrough(standing.checked())
                .setVotesFrom(verification.votesFrom())
                .setOtherOutcome(verification.mismatchedCommand())
                .build();
    }

    /** An earlier release knows of no doubt. */
    static Standing standing(DigestReport report) {
        return report.hasVerifiedThrough()
                ? new Standing(report.getVerifiedThrough(), report.getCheckedThrough())
                : Standing.FULL;
    }

    @Nullable DigestReport announcedBy(String peer) {
        byte[] bytes = member.announced(peer, DivergenceWatch.PART);
        try {
            return bytes == null ? null : DigestReport.parseFrom(bytes);
        } catch (InvalidProtocolBufferException unreadable) {
            log.warn("The digests that {} announces cannot be read: {}", peer, unreadable.getMessage());
            return null;
        }
    }
}
