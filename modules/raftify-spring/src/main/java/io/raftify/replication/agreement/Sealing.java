package io.raftify.replication.agreement;

import static io.raftify.replication.agreement.Reports.count;
import static io.raftify.replication.agreement.Standing.COPYING;
import static io.raftify.replication.agreement.Standing.UNCONFIRMED;

import io.raftify.replication.agreement.Entry.Mark;
import io.raftify.replication.agreement.Entry.Seal;
import io.raftify.replication.agreement.Report.Claim;
import io.raftify.replication.agreement.Summary.Loss;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The marks and seals that a leader appends in one term, and the vote between a mark and its seal (rules 6 and 10). */
final class Sealing {

    /** What the next seal of this leader is for. */
    enum Purpose {
        /** The leader needs none, but it seals for a member that asks, and for a routine comparison. */
        ON_REQUEST,
        /** The leader needs a seal of its current state. */
        NOW,
        /** The seal makes this member's build decide, with the state that this member has. */
        SWITCH
    }

    private final LogPosition log;
    private final OwnState state;
    private final OwnOutcomes outcomes;
    private final Peers peers;
    private final LeaderRole leaderRole;
    private final Gate gate;
    private final Claims claims;
    private final SealRequest sealRequest;
    private final List<Action> actions;
    private final Supplier<Wait> afterResigning;

    /** Whether a mark or a seal of this leader is on its way through the log. There is at most one. */
    private boolean appending;

    /** Whether this leader has refused all commands since it appended its last mark. */
    private boolean quiet;

    /** Whether a quorum has voted against this leader, which now repeats the vote while commands pause. */
    private boolean recounting;

    /** @param afterResigning leads on after this leader has given up its state, and returns what it then waits for */
    Sealing(MemberView member, Supplier<Wait> afterResigning) {
        this.log = member.log();
        this.state = member.state();
        this.outcomes = member.outcomes();
        this.peers = member.peers();
        this.leaderRole = member.leaderRole();
        this.gate = member.gate();
        this.claims = member.claims();
        this.sealRequest = member.sealRequest();
        this.actions = member.actions();
        this.afterResigning = afterResigning;
    }

    boolean isAppending() {
        return appending;
    }

    boolean isQuiet() {
        return quiet;
    }

    boolean isRecounting() {
        return recounting;
    }

    /** Whether this leader has paused commands and has sealed all that it took. */
    boolean isSettled() {
        return quiet && !appending && log.openMark() == 0;
    }

    /** An entry of this term is committed. */
    void committed(Entry.Content content) {
        appending &= !(content instanceof Mark || content instanceof Seal);
    }

    /** The leader takes commands again, so its last mark no longer covers all of them. */
    void commandsContinue() {
        quiet = false;
    }

    void abandonRecount() {
        recounting = false;
    }

    /** Takes the next step from a mark to its seal. Returns what the vote waits for. */
    Wait seal(Purpose purpose, boolean hold) {
        if (appending) {
            return Wait.NOTHING;
        }
        if (log.openMark() == 0 && (purpose != Purpose.ON_REQUEST || isRequested())) {
            appendMark(hold);
        }
        Digest own = state.captured();
        return own == null ? Wait.NOTHING : countVotes(own, purpose, hold);
    }

    private boolean isRequested() {
        return leaderRole.isComparisonDue() || peers.anyWantsSeal() || sealRequest.isNeeded();
    }

    /** The leader seals unless the voters against it, together with those that have not voted yet, could be a quorum. */
    private Wait countVotes(Digest digest, Purpose purpose, boolean hold) {
        Loss loss = state.loss();
        if (loss != null && loss.index() >= log.openMark()) {
            // This digest came with a copy, and describes the state before this build dropped data from it.
            appendMark(hold);
            return Wait.NOTHING;
        }
        if (state.isConfirmed() && loss != null && !loss.after().matches(digest)) {
            // This state has changed since it was loaded, so it no longer stands for the complete state.
            return resign();
        }
        Ballot ballot = peers.ballot(state.build());
        int against = ballot.largestOpposition(state.beforeLoss(digest));
        if (against + ballot.missing(this::isAwaited) < peers.quorum()) {
            appendSeal(digest, purpose);
            return Wait.NOTHING;
        }
        if (against < peers.quorum()) {
            return against == 0 ? Wait.NOTHING : Wait.VOTES;
        }
        if (quiet && gate.note() == null) {
            return resign();
        }
        // Callers may have seen outcomes that the voters have not checked yet. The next mark carries them,
        // and a voter that contradicts them loses its vote.
        recounting = true;
        appendMark(hold);
        return Wait.SEAL;
    }

    /** After an erratic command, a voter that is down or stalled would compute yet another state, so the leader does not wait for it. */
    private boolean isAwaited(String voter) {
        boolean excused = outcomes.hasUnsettledErraticCommand() && peers.isSilentOrStalled(voter);
        return !voter.equals(peers.self()) && !excused;
    }

    /** This leader has learned that its own state is wrong. */
    private Wait resign() {
        recounting = false;
        state.stop(COPYING);
        return afterResigning.get();
    }

    private void appendSeal(Digest digest, Purpose purpose) {
        recounting = false;
        Claim claim = claims.own();
        if (state.standing() == UNCONFIRMED && claim != Claim.HELD) {
            actions.add(new Action.Warn(claim, claim == Claim.TRUSTED ? 0 : log.sealedMark()));
        }
        // Only a switch drops data for all members.
        append(
                purpose == Purpose.SWITCH
                        ? new Seal(log.openMark(), digest, state.build())
                        : new Seal(log.openMark(), state.beforeLoss(digest), log.deciding()));
    }

    /**
     * A result that varies makes every member doubt its state. If all voters have the same state, there is nothing to choose. A quorum
     * is not enough, because the absent leader may have answered from another state. Returns whether the comparison is under way.
     */
    boolean sealEqualStates(List<Report> current) {
        int voters = peers.voters().size();
        boolean doubtsOnlyNotes =
                state.standing() == UNCONFIRMED && state.confirmedThrough() >= 0 && state.loss() == null;
        Predicate<Report> alike = voter -> voter.build() == log.deciding() && voter.standing() == UNCONFIRMED;
        if (!doubtsOnlyNotes || !outcomes.hasUnsettledContradiction() || count(current, alike) < voters) {
            return false;
        }
        if (!appending && log.openMark() == 0) {
            appendMark(false);
        }
        Digest own = state.captured();
        if (appending || own == null || count(current, this::hasVoted) < voters) {
            return true;
        }
        Predicate<Report> agrees =
                voter -> own.matches(Objects.requireNonNull(voter.vote()).digest());
        boolean equal = count(current, agrees) == voters;
        if (equal) {
            actions.add(new Action.WarnOfVariation(log.sealedMark()));
            append(new Seal(log.openMark(), own, state.build()));
        }
        return equal;
    }

    private boolean hasVoted(Report voter) {
        return voter.vote() != null && voter.vote().mark() == log.openMark();
    }

    private void appendMark(boolean hold) {
        leaderRole.comparisonBegins();
        quiet = true;
        append(new Mark(hold));
    }

    private void append(Entry.Content content) {
        appending = true;
        actions.add(new Action.Append(content));
    }
}
