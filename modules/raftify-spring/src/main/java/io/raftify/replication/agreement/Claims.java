package io.raftify.replication.agreement;

import static io.raftify.replication.agreement.Reports.count;
import static io.raftify.replication.agreement.Standing.CONFIRMED;
import static io.raftify.replication.agreement.Standing.UNCONFIRMED;

import io.raftify.replication.agreement.Report.Claim;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Decides whose state may count if no running voter is confirmed (rules 8 and 9). */
final class Claims {

    private final LogPosition log;
    private final OwnState state;
    private final OwnOutcomes outcomes;
    private final Promises promises;
    private final Peers peers;
    private final LeaderRole leaderRole;
    private final List<Action> actions;

    Claims(
            LogPosition log,
            OwnState state,
            OwnOutcomes outcomes,
            Promises promises,
            Peers peers,
            LeaderRole leaderRole,
            List<Action> actions) {
        this.log = log;
        this.state = state;
        this.outcomes = outcomes;
        this.promises = promises;
        this.peers = peers;
        this.leaderRole = leaderRole;
        this.actions = actions;
    }

    /** Why this state may count although no seal has confirmed it. */
    Claim own() {
        if (state.standing() != UNCONFIRMED) {
            return Claim.NONE;
        }
        if (state.confirmedThrough() >= log.heldAfter()) {
            return Claim.HELD;
        }
        if (state.isTrusted()) {
            return Claim.TRUSTED;
        }
        if (outcomes.hasUnsettledUnfinishedCommand() && contradictsNothing()) {
            return Claim.UNFINISHED;
        }
        boolean answeredLastCommand = outcomes.lastAnswered() != 0 && outcomes.lastAnswered() == log.lastCommand();
        return answeredLastCommand && contradictsNothing() ? Claim.ANSWERED : Claim.NONE;
    }

    /** A command that did not finish gives a claim only if the state before it had one. */
    void didNotFinish(long command) {
        outcomes.setUnfinished(state.isConfirmed() || own() == Claim.ANSWERED ? command : 0);
    }

    /** Whether this member could take over from a leader that holds its answers, without hearing from that leader again. */
    boolean mayContinueHeldState() {
        return own() == Claim.HELD && peers.quorumRuns(state.build());
    }

    private boolean contradictsNothing() {
        // An only voter has nobody to copy from. If its replay record is complete, it goes by that, which tolerates
        // results that vary.
        boolean goesByRecord = peers.voters().size() == 1 && !outcomes.hasUnsettledUnrecordedCommand();
        boolean matchesNotes = !outcomes.hasUnsettledContradiction() || goesByRecord;
        return state.confirmedThrough() >= log.sealedMark() && matchesNotes;
    }

    /** Tells which of the current voters may make its state count. */
    Predicate<Report> mayTakeOver(List<Report> current) {
        // Any other voter may have finished that command, and may have lost its record since.
        boolean noneFinished = count(current, voter -> voter.claim() == Claim.UNFINISHED)
                == peers.voters().size();
        return voter -> switch (voter.claim()) {
            case NONE -> keepsAllAnswers(voter) && peers.mayDecide(voter.build(), current);
            case HELD, ANSWERED -> peers.mayDecide(voter.build(), current);
            case UNFINISHED -> (noneFinished || keepsAllAnswers(voter)) && peers.mayDecide(voter.build(), current);
            case TRUSTED -> true;
        };
    }

    /** Whether every member, learners included, has promised that the voter's state changes nothing that it has shown. */
    private boolean keepsAllAnswers(Report voter) {
        MemberPromise own = voter.promise();
        if (own == null || own.command() != log.lastCommand()) {
            return false;
        }
        return peers.allMembersReport(member -> member.promise() != null && own.keepsAnswersOf(member.promise()));
    }

    /** A member makes its promise when no voter can continue otherwise. A seal ends it, whichever build has written that seal. */
    void updatePromise() {
        if (promises.mayHaveForgotten()
                && leaderRole.isCurrent()
                && (leaderRole.leads() || Objects.requireNonNull(peers.leader()).standing() == CONFIRMED)) {
            // A takeover that relied on a forgotten promise would be in the log by now. A replay has to reach it too.
            actions.add(promises.limitForgotten(log.sealedMark()));
        }
        Wait wait = leaderRole.waitsFor();
        boolean stranded = wait == Wait.DECIDING_BUILD || wait == Wait.STATE;
        if (stranded && leaderRole.isCurrent() && !log.isSealed() && promises.withheld() < log.lastCommand()) {
            actions.add(promises.withhold(log.lastCommand()));
        }
    }

    /** A promise that could not be written is tried again. */
    void repeatUnwrittenPromise() {
        if (promises.isUnwritten()) {
            actions.add(new Action.Withhold(promises.withheld()));
        }
    }

    /** Null unless the disk has a promise for the last command. */
    @Nullable MemberPromise promise() {
        long lastCommand = log.lastCommand();
        if (!promises.covers(lastCommand) || log.isSealed()) {
            return null;
        }
        long exposed = promises.exposed(lastCommand);
        long repeated = contradictsNothing() ? Math.max(outcomes.lastAnswered(), state.confirmedThrough()) : -1;
        return new MemberPromise(lastCommand, exposed, repeated, outcomes.detailedHash());
    }
}
