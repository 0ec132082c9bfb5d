package io.raftify.member.peers;

import io.raftify.member.consensus.Consensus;
import io.raftify.member.consensus.PeerMessage;
import io.raftify.member.wire.MemberReport;
import io.raftify.storage.LogPosition;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notices when this member applies the log much later than its peers, so that it can neither answer queries nor lead in time. */
public final class ApplyBacklog {

    private static final Logger log = LoggerFactory.getLogger(ApplyBacklog.class);
    private static final Duration MAX_LAG = Duration.ofSeconds(5);

    private final String self;
    private final PeerWatch peers;
    private final LongUnaryOperator termAt;
    private final Lag lag = new Lag(0);

    /** The part of the lag in which the peers that are further have stood still too. */
    private final AtomicLong sharedNanos = new AtomicLong();

    /** Used by the thread that calls {@link #furtherPeersStand}. */
    private long toldAt = System.nanoTime();

    private volatile boolean behind;
    private volatile boolean betterCandidateExists;

    /** @param termAt finds the term of an entry in this member's log */
    ApplyBacklog(String self, PeerWatch peers, LongUnaryOperator termAt) {
        this.self = self;
        this.peers = peers;
        this.termAt = termAt;
    }

    /**
     * To be called several times a second, by one thread that never waits for the disk.
     *
     * @param stand whether some peers are further than this member, and none of those moves
     */
    public void furtherPeersStand(boolean stand) {
        long now = System.nanoTime();
        if (stand) {
            sharedNanos.addAndGet(now - toldAt);
        }
        toldAt = now;
    }

    /**
     * To be called several times a second, by one thread.
     *
     * @param delivered the last entry that this member has applied or passed over
     */
    public void check(Consensus.State own, long delivered) {
        long furthest = 0;
        boolean better = false;
        for (String voter : own.members().voters()) {
            MemberReport report = peers.report(voter);
            if (report != null && peers.isHeard(voter)) {
                furthest = Math.max(furthest, report.getAppliedIndex());
                better |= isBetterCandidate(report, own, delivered);
            }
        }
        betterCandidateExists = better;
        boolean catchesUp = lag.catchesUp(delivered, furthest);
        long lagNanos = lag.nanos();
        long ownNanos = lagNanos - sharedNanos.accumulateAndGet(lagNanos, Math::min);
        if (catchesUp) {
            behind = false;
        } else if (!behind && ownNanos > MAX_LAG.toNanos()) {
            behind = true;
            log.info(
                    "Member {} is more than {} s behind its peers (applied {} of {}), and is not ready until it catches up",
                    self,
                    MAX_LAG.toSeconds(),
                    delivered,
                    furthest);
        }
    }

    private boolean isBetterCandidate(MemberReport peer, Consensus.State own, long delivered) {
        return delivered < Math.min(own.commitIndex(), peer.getAppliedIndex())
                && peer.getAppliedIndex() >= peer.getCommitIndex()
                && !peer.getReentering()
                && PeerProbe.impediment(peer) == null
                && couldVoteFor(peer, new LogPosition(termAt.applyAsLong(own.lastIndex()), own.lastIndex()));
    }

    /** A former leader can have a longer log that ends in an earlier term, and such a log does not get this member's vote. */
    static boolean couldVoteFor(MemberReport peer, LogPosition ownEnd) {
        // An empty log reports no last term, and its position then overstates the term.
        boolean mayBeShorter = peer.getLastTerm() == 0 && peer.getLastIndex() < ownEnd.index();
        return !mayBeShorter && PeerReports.position(peer).compareTo(ownEnd) >= 0;
    }

    public boolean isBehind() {
        return behind;
    }

    /** Costs no availability: it ends with the backlog, which this member would have to apply before it could serve as the leader. */
    public @Nullable String refusalOfOutgoing(PeerMessage request) {
        return request.kind() == PeerMessage.Kind.PRE_VOTE && betterCandidateExists
                ? self + " has committed entries left to apply, and another voter has none"
                : null;
    }
}
