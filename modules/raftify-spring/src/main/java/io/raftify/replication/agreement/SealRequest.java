package io.raftify.replication.agreement;

import static io.raftify.replication.agreement.Standing.UNCONFIRMED;

/** Decides whether this member asks the leader for a seal. A seal costs every member a digest, so nobody asks without a reason. */
final class SealRequest {

    private final OwnState state;
    private final OwnOutcomes outcomes;
    private final Promises promises;
    private final Gate gate;
    private final WaitingWork waiting;
    private final Replacement replacement;
    private final LeaderRole leaderRole;

    SealRequest(
            OwnState state,
            OwnOutcomes outcomes,
            Promises promises,
            Gate gate,
            WaitingWork waiting,
            Replacement replacement,
            LeaderRole leaderRole) {
        this.state = state;
        this.outcomes = outcomes;
        this.promises = promises;
        this.gate = gate;
        this.waiting = waiting;
        this.replacement = replacement;
        this.leaderRole = leaderRole;
    }

    boolean isNeeded() {
        if (!state.isUsable()) {
            return replacement.wantsSeal();
        }
        boolean urgent =
                !state.isPrepared() || leaderRole.waitsFor() == Wait.SWITCH || outcomes.hasUnsettledContradiction();
        boolean bound =
                state.isConfirmed() && !promises.mayHaveForgotten() && gate.withholds() && leaderRole.isCurrent();
        return waiting.needsSealedState() || bound || (state.standing() == UNCONFIRMED && urgent);
    }
}
