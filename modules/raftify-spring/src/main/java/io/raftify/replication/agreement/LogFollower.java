package io.raftify.replication.agreement;

import static io.raftify.replication.agreement.Invariants.require;

import io.raftify.replication.agreement.Agreement.Next;
import io.raftify.replication.agreement.Entry.Mark;
import io.raftify.replication.agreement.Entry.Seal;
import java.util.List;

/** Takes this member through the committed entries, and stops it at a mark whose seal it needs (rule 1). */
final class LogFollower {

    private final LogPosition log;
    private final OwnState state;
    private final Snapshots snapshots;
    private final WaitingWork waiting;
    private final Replacement replacement;
    private final LeaderRole leaderRole;
    private final List<Action> actions;

    /** A mark whose seal will not come, because the member has seen a later mark or term. */
    private long cancelledMark;

    /** A mark whose seal takes too long for a query or a copy. */
    private long overdueMark;

    LogFollower(
            LogPosition log,
            OwnState state,
            Snapshots snapshots,
            WaitingWork waiting,
            Replacement replacement,
            LeaderRole leaderRole,
            List<Action> actions) {
        this.log = log;
        this.state = state;
        this.snapshots = snapshots;
        this.waiting = waiting;
        this.replacement = replacement;
        this.leaderRole = leaderRole;
        this.actions = actions;
    }

    /** What the shell does with the next committed entry. */
    Next next() {
        if (!state.isUsable()) {
            return Next.PASS_OVER;
        }
        if (mustWait()) {
            return Next.WAIT;
        }
        long openMark = log.openMark();
        // A seal confirms the state at its mark. Under load, a member that went on would have left that state when the
        // seal arrives.
        boolean needsThisSeal = openMark == log.index() && openMark != overdueMark && waiting.needsSealedState();
        // Each command adds to the changes in memory, which only a snapshot releases. So no timeout ends this pause.
        // A leader must go on, because it writes the seal only when it has caught up.
        boolean needsAnySeal = waiting.cannotStore() && !leaderRole.leads();
        boolean pauses = openMark != 0 && openMark != cancelledMark && (needsThisSeal || needsAnySeal);
        return pauses ? Next.LOOK_AHEAD : Next.APPLY;
    }

    private boolean mustWait() {
        return state.earlySeal() != null || snapshots.mustStore();
    }

    void apply(Event.Applied applied) {
        require(state.isUsable() && !mustWait(), "the shell applies an entry only if next() allows it");
        state.apply(applied);
        read(applied.entry());
    }

    void passOver(Entry entry) {
        require(!state.isUsable(), "only a member without a usable state passes over entries");
        read(entry);
    }

    void foresee(Entry entry) {
        require(next() == Next.LOOK_AHEAD, "the shell looks ahead only if next() says so");
        if (cancelsOpenMark(entry)) {
            cancelledMark = log.openMark();
        } else if (entry.content() instanceof Seal seal && seal.mark() == log.openMark()) {
            receive(seal);
        }
    }

    private boolean cancelsOpenMark(Entry entry) {
        return entry.term() != log.term() || entry.content() instanceof Mark;
    }

    /** Learns what an entry says about the cluster. A member does this even if it has no usable state. */
    private void read(Entry entry) {
        require(entry.index() > log.index(), "entries arrive in order");
        if (cancelsOpenMark(entry)) {
            state.forgetMark();
        }
        LeaderTerm term = leaderRole.term();
        if (term != null && !log.isRepetition(entry)) {
            term.committed(entry);
        }
        log.read(entry);
        if (entry.content() instanceof Mark && state.isUsable()) {
            actions.add(new Action.Capture(log.index()));
        } else if (entry.content() instanceof Seal seal && seal.mark() == log.openMark()) {
            receive(seal);
        }
    }

    void capture(Event.Captured digest) {
        if (digest.mark() == log.openMark() && state.isUsable()) {
            state.capture(digest.digest());
            Seal early = state.earlySeal();
            if (early != null) {
                receive(early);
            }
        }
    }

    private void receive(Seal seal) {
        Digest own = state.captured();
        if (own == null && state.isUsable()) {
            state.awaitDigestFor(seal);
            return;
        }
        boolean isSwitch = log.seal(seal);
        if (isSwitch) {
            leaderRole.switched();
            snapshots.switched(log.deciding() == state.build());
        }
        state.endDispute();
        state.forgetMark();
        replacement.sealed();
        if (own != null && state.isUsable()) {
            state.compare(own, seal, leaderRole.leadsTermOfLog());
        }
    }

    /** The seal of the open mark takes too long, so only a snapshot still waits for it. */
    void timeOut() {
        overdueMark = log.openMark();
    }

    /** The member has loaded a state, and may read the same marks again. */
    void restored() {
        cancelledMark = 0;
        overdueMark = 0;
    }
}
