package io.raftify.member.membership;

import io.raftify.member.consensus.Consensus;
import io.raftify.member.peers.PeerWatch;
import io.raftify.member.wire.MemberReport;
import io.raftify.node.Role;
import io.raftify.seam.HandOverReferee;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Hands leadership over so that this member can be stopped next: its last results go into the log first, and it waits while its
 * successor needs this member's state to verify its own.
 */
public record CheckedHandOver(
        LeadershipTransfer transfer, Consensus consensus, PeerWatch peers, HandOverReferee referee) {

    private static final long POLL_MILLIS = 10;

    /** Returns whether this member no longer leads. */
    public boolean run(Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        if (consensus.role() != Role.LEADER || referee.build() == 0) {
            return transfer.handOver(timeout);
        }
        try {
            if (!peers.successors().isEmpty()) {
                referee.prepareHandOver(timeout.dividedBy(4));
            }
            // A successor that turns out to differ hands back.
            do {
                if (!transfer.handOver(Duration.ofNanos(Math.max(1, deadline - System.nanoTime())))) {
                    return false;
                }
                awaitSuccessor(deadline);
            } while (consensus.role() == Role.LEADER && System.nanoTime() - deadline < 0);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        return consensus.role() != Role.LEADER;
    }

    private void awaitSuccessor(long deadline) throws InterruptedException {
        while (consensus.role() == Role.FOLLOWER && peers.reachesMajority() && System.nanoTime() - deadline < 0) {

            peers.ask(true);
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            String leader = peers.leader();
            MemberReport report = leader == null ? null : peers.report(leader);
            if (report != null
                    && report.getTerm() >= consensus.storedTerm()
                    && !report.getUnverified()
                    && report.getParked().isEmpty()) {
                return;
            }
        }
    }
}
