package io.raftify.replication.agreement;

import static io.raftify.replication.agreement.Agreement.NEVER;
import static io.raftify.replication.agreement.Agreement.NONE;
import static io.raftify.replication.agreement.Invariants.require;

import io.raftify.replication.agreement.Entry.Command;
import io.raftify.replication.agreement.Entry.Note;
import org.jspecify.annotations.Nullable;

/** Decides what may leave this member (rules 2, 7 and 9). Its methods are described at those of {@link Agreement} with the same names. */
final class Gate {

    private final LogPosition log;
    private final OwnState state;
    private final OwnOutcomes outcomes;
    private final Promises promises;
    private final LeaderRole leaderRole;

    Gate(LogPosition log, OwnState state, OwnOutcomes outcomes, Promises promises, LeaderRole leaderRole) {
        this.log = log;
        this.state = state;
        this.outcomes = outcomes;
        this.promises = promises;
        this.leaderRole = leaderRole;
    }

    long exposedThrough() {
        boolean closed = state.isDisputed() || state.earlySeal() != null;
        long confirmed = closed ? -1 : Math.min(state.confirmedThrough(), log.heldAfter());
        return Math.min(confirmed, promises.limit(log.sealedMark()));
    }

    boolean mayExposeState() {
        return log.lastCommand() <= exposedThrough();
    }

    boolean mayServeReaders() {
        return mayExposeState()
                && !outcomes.hasUnsettledOtherAnswer()
                && (leaderRole.leads() || !outcomes.hasUnsettledErraticCommand());
    }

    boolean mayStore() {
        return mayExposeState() && (log.openMark() == 0 || state.captured() != null);
    }

    boolean staysOpenAfter(Command command) {
        return !log.isHolding() && !withholds() && (command.build() == state.build() || command.build() == NONE);
    }

    /** Whether a promise keeps the gate closed until the next seal. */
    boolean withholds() {
        return promises.limit(log.sealedMark()) != NEVER;
    }

    @Nullable Note note() {
        return leaderRole.hasCaughtUp() && state.isConfirmed() ? outcomes.latestThrough(exposedThrough()) : null;
    }

    /** A state that has once passed the gate counts as shown, whether or not anybody has read it. */
    void recordShownState() {
        if (mayExposeState()) {
            promises.show(log.lastCommand());
        }
    }

    void checkInvariants() {
        require(state.isConfirmed() || !mayExposeState(), "only a confirmed state passes the gate");
    }
}
