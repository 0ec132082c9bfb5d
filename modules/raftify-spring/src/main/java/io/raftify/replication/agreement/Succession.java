package io.raftify.replication.agreement;

import static io.raftify.replication.agreement.Reports.count;
import static io.raftify.replication.agreement.Reports.find;
import static io.raftify.replication.agreement.Standing.CONFIRMED;

import io.raftify.replication.agreement.Report.Claim;
import java.util.Collection;
import java.util.List;
import java.util.Objects;

/** Answers whether another voter can continue. Its methods are described at those of {@link Agreement} with the same names. */
final class Succession {

    private final LogPosition log;
    private final OwnState state;
    private final Peers peers;
    private final Claims claims;
    private final LeaderRole leaderRole;

    Succession(LogPosition log, OwnState state, Peers peers, Claims claims, LeaderRole leaderRole) {
        this.log = log;
        this.state = state;
        this.peers = peers;
        this.claims = claims;
        this.leaderRole = leaderRole;
    }

    boolean canContinueWithout(Collection<String> members) {
        LeaderTerm term = leaderRole.term();
        // Only reports from a successor's term tell what has become of the last commands of a former leader.
        if (term != null ? !leaderRole.hasCaughtUp() : !leaderRole.knowsSuccessor()) {
            return false;
        }
        // While this leader could still take a command, no report tells whether its successor will have the state.
        boolean takesStateAlong = term != null && state.decides() && members.contains(peers.self());
        if (takesStateAlong && !Objects.requireNonNull(term).isSettled()) {
            return false;
        }
        List<Report> staying = peers.currentVoters();
        staying.removeIf(voter -> members.contains(voter.member()) || voter.leaving());
        long remaining = peers.voters().stream()
                .filter(voter -> !members.contains(voter))
                .count();
        for (Report voter : staying) {
            // A member of another build has the latest state only while no leader takes commands.
            boolean keepsUp = takesStateAlong
                    ? voter.sealedMark() == log.sealedMark()
                    : term != null || voter.waitsFor() != null || voter.build() == log.deciding();
            // A member that could not read its snapshot does not know which builds were replaced.
            boolean needsQuorum = !state.isUsable() ? voter.build() != log.deciding() : log.isReplaced(voter.build());
            boolean mayLead = !needsQuorum || 2L * count(staying, other -> other.build() == voter.build()) > remaining;
            if (voter.standing() == CONFIRMED && keepsUp && mayLead) {
                return true;
            }
        }
        return false;
    }

    boolean isReady() {
        long build = state.build();
        List<Report> current = peers.currentVoters();
        // After an unfinished command, nothing continues until the orchestrator has replaced every voter.
        if (log.mayTakeCommandsWith(build) || claims.own() == Claim.UNFINISHED) {
            return true;
        }
        if (peers.buildOfQuorum(current) != build) {
            return peers.knowsAllVoters(current);
        }
        return canContinueWithout(current.stream()
                .filter(voter -> voter.build() != build)
                .map(Report::member)
                .toList());
    }

    boolean mayTransferTo(String member) {
        Report voter = find(peers.currentVoters(), each -> each.member().equals(member));
        Digest vote = peers.ballot(state.build()).voteOf(member);
        Digest own = state.captured();
        boolean differs = vote != null && own != null && !state.beforeLoss(own).matches(vote);
        // The first command of a cluster may be on its way, and then the build that has taken it decides.
        return voter != null
                && peers.decides(voter)
                && (log.lastCommand() > 0 || voter.build() == state.build())
                && !voter.leaving()
                && !differs;
    }

    boolean maySucceedLeader() {
        boolean maySwitch = state.isConfirmed() && peers.quorumRuns(state.build());
        return !leaderRole.isLeaving() && (mayTransferTo(peers.self()) || maySwitch || claims.mayContinueHeldState());
    }
}
