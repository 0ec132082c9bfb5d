package io.raftify.replication.agreement;

import static io.raftify.replication.agreement.Invariants.require;
import static io.raftify.replication.agreement.Standing.COPYING;

import java.util.Comparator;
import java.util.List;

/** Gets this member a state: from its snapshot, from a peer, or the one that it had before (rule 3). */
final class Replacement {

    private final LogPosition log;
    private final OwnState state;
    private final Snapshots snapshots;
    private final Promises promises;
    private final Peers peers;
    private final LeaderRole leaderRole;
    private final Ticks ticks;
    private final List<Action> actions;
    private final CopyAttempts attempts = new CopyAttempts();
    private final LargeCopies largeCopies = new LargeCopies();

    private boolean awaitsCopy;

    /** Whether the member is returning to a state that it had given up. That state must not pass the gate when it is loaded. */
    private boolean reloading;

    Replacement(
            LogPosition log,
            OwnState state,
            Snapshots snapshots,
            Promises promises,
            Peers peers,
            LeaderRole leaderRole,
            Ticks ticks,
            List<Action> actions) {
        this.log = log;
        this.state = state;
        this.snapshots = snapshots;
        this.promises = promises;
        this.peers = peers;
        this.leaderRole = leaderRole;
        this.ticks = ticks;
        this.actions = actions;
    }

    /** Whether the member waits for a seal before it asks for another copy. */
    boolean wantsSeal() {
        return attempts.wantsSeal();
    }

    boolean hasGivenUp() {
        return attempts.hasGivenUp();
    }

    void sealed() {
        attempts.sealed();
    }

    void passTime() {
        attempts.passTime(ticks.now());
    }

    // Asking for a copy

    void requestCopy() {
        if (state.standing() != COPYING || awaitsCopy || !attempts.mayAsk()) {
            return;
        }
        List<Report> sources = peers.sourcesFor(state.build());
        if (!sources.isEmpty() && !mayResume()) {
            awaitsCopy = true;
            actions.add(new Action.RequestCopy(attempts.choose(sources, bestSourceFirst()), log.index()));
        }
    }

    /** A copy stalls the commands of its source, so a follower is preferred while the leader takes commands. */
    private Comparator<Report> bestSourceFirst() {
        boolean serves = leaderRole.waitsFor() == Wait.NOTHING;
        return Comparator.comparing((Report peer) -> peers.isStalled(peer.member()))
                .thenComparing(peer -> peer.build() != log.deciding())
                .thenComparing(this::isFollowerNotWorthWaitingFor)
                .thenComparing(peer -> (peer.waitsFor() != null) == serves);
    }

    /**
     * After a switch, the followers of the new build have just started, and can be seconds behind. The copy of a small state stalls the
     * leader for much less.
     */
    private boolean isFollowerNotWorthWaitingFor(Report peer) {
        boolean mayBeBehind = peer.waitsFor() == null && peer.sealedMark() < log.sealedMark();
        return mayBeBehind && state.canHold() && log.isReplaced(state.build());
    }

    /** The event can arrive just after the copy has ended. */
    void copyIsLarge() {
        if (awaitsCopy) {
            largeCopies.began();
        }
    }

    LargeCopies largeCopies() {
        return largeCopies;
    }

    void copyFailed() {
        largeCopies.ended();
        awaitsCopy = false;
        attempts.failed(ticks.now());
    }

    // Returning to an earlier state

    /** Whether no voter is left that could send a copy in place of the state that was set aside. */
    boolean mayResume() {
        return state.hasSetAside()
                && !awaitsCopy
                && peers.votingSourcesFor(state.build()).isEmpty();
    }

    void resume() {
        require(mayResume(), "the shell resumes only if the rules allow it");
        state.resume();
    }

    void trust(long through) {
        state.trust(through);
        if (!state.isUsable()) {
            // No copy is requested in between, because it would replace the state that the operator has chosen.
            awaitsCopy = true;
            reloading = true;
            actions.add(new Action.Reload());
        }
    }

    // Loading

    void load(Event.Loaded event) {
        state.restore(event.summary());
        largeCopies.ended();
        awaitsCopy = false;
        Digest loaded = event.loaded();
        if (loaded == null) {
            // An earlier run may have shown this snapshot.
            promises.show(log.index());
            state.failToRead();
            return;
        }
        if (event.copy()
                && !state.beforeLoss(event.written()).matches(log.lastSeal().digest())) {
            // The source has changed since the seal, or another build has dropped data from it.
            attempts.wasWrong(ticks.now());
            state.stop(COPYING);
            return;
        }
        attempts.succeeded();
        promises.show(log.lastCommand());
        if (state.accountForLoss(event.written(), loaded)) {
            adopt(event.copy());
        }
    }

    private void adopt(boolean copy) {
        if (reloading) {
            state.doubtLoaded();
            if (log.openMark() != 0 && state.captured() == null) {
                // The seal of that mark would wait for a digest forever.
                actions.add(new Action.Capture(log.openMark()));
            }
        } else if (state.wasReducedByOtherBuild()) {
            state.awaitSwitch();
        } else if (copy) {
            state.adoptCopy();
        } else {
            snapshots.keepSealedState();
        }
    }

    /** See {@link Event.Doubted}. */
    void doubt() {
        reloading = false;
        state.doubtLoaded();
    }
}
