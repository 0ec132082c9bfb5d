package io.raftify.replication.agreement;

import static io.raftify.replication.agreement.Agreement.NONE;
import static io.raftify.replication.agreement.Invariants.require;
import static io.raftify.replication.agreement.Standing.CONFIRMED;
import static io.raftify.replication.agreement.Standing.COPYING;
import static io.raftify.replication.agreement.Standing.FORWARDING;
import static io.raftify.replication.agreement.Standing.UNCONFIRMED;

import io.raftify.replication.agreement.Entry.Command;
import io.raftify.replication.agreement.Entry.Note;
import io.raftify.replication.agreement.Entry.Seal;
import io.raftify.replication.agreement.Report.Vote;
import io.raftify.replication.agreement.Summary.Loss;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What this member knows about its own state: whether it is confirmed, and what confirms or contradicts it (rules 1 and 3). */
final class OwnState {

    /** What the member knew of its state when it stopped for a copy that it can do without. */
    private record SetAside(Summary summary, Standing standing, long confirmedThrough) {}

    private final LogPosition log;
    private final OwnOutcomes outcomes;
    private final Snapshots snapshots;
    private final Peers peers;

    private long build;

    /** Whether the state is small enough for a digest after each batch of commands. */
    private boolean canHold = true;

    private Standing standing = COPYING;

    /** The last entry up to which the state was confirmed, or -1. */
    private long confirmedThrough = -1;

    /** The last command that this member may have computed wrongly. Only the seal of a later mark confirms the state. */
    private long lastDoubt;

    /** This member's digest at the open mark, once it is computed. */
    private @Nullable Digest captured;

    /** The seal of the open mark, if it has arrived before this member's digest. */
    private @Nullable Seal earlySeal;

    /** Set while the state lacks data that the deciding build has. Such a state is confirmed only for the build that lost the data. */
    private @Nullable Loss loss;

    /** Whether the leader has voted for another digest, and no seal has settled the difference yet. */
    private boolean disputed;

    /** Whether this member would soon have the state after a seal. Until then, no leader pauses commands for a switch to its build. */
    private boolean prepared;

    /** Whether this member has loaded a copy. The first one can take long, and later ones have only the recent changes. */
    private boolean hasCopied;

    /** The entry up to which an operator accepts this member's state, or 0. */
    private long trustedThrough;

    /** Set while the member copies although its state has matched the seal. */
    private @Nullable SetAside aside;

    OwnState(long build, LogPosition log, OwnOutcomes outcomes, Snapshots snapshots, Peers peers) {
        this.build = build;
        this.log = log;
        this.outcomes = outcomes;
        this.snapshots = snapshots;
        this.peers = peers;
    }

    long build() {
        return build;
    }

    boolean canHold() {
        return canHold;
    }

    Standing standing() {
        return standing;
    }

    boolean isConfirmed() {
        return standing == CONFIRMED;
    }

    /** Whether the member has a state to which it can apply entries. */
    boolean isUsable() {
        return standing != COPYING && standing != FORWARDING;
    }

    long confirmedThrough() {
        return confirmedThrough;
    }

    @Nullable Digest captured() {
        return captured;
    }

    @Nullable Seal earlySeal() {
        return earlySeal;
    }

    @Nullable Loss loss() {
        return loss;
    }

    boolean isDisputed() {
        return disputed;
    }

    boolean isPrepared() {
        return prepared;
    }

    boolean hasSetAside() {
        return aside != null;
    }

    /** Whether an operator accepts this state, including its last command. */
    boolean isTrusted() {
        return trustedThrough != 0 && trustedThrough >= log.lastCommand();
    }

    /** Whether this member would take commands as the leader. */
    boolean decides() {
        return standing == CONFIRMED && loss == null && log.mayTakeCommandsWith(build);
    }

    /** See {@link Report.Preparation#replays}. */
    boolean replays() {
        return standing == CONFIRMED && snapshots.leadsToState();
    }

    /** A state that this build has only loaded stands for the complete state from which it was loaded. */
    Digest beforeLoss(Digest digest) {
        return loss != null && loss.build() == build && loss.after().matches(digest) ? loss.before() : digest;
    }

    Summary summary() {
        return log.summaryWith(captured, outcomes.unchecked(), loss);
    }

    void learn(Event.Runs runs) {
        build = runs.build();
        canHold = runs.canHold();
    }

    void trust(long through) {
        trustedThrough = through;
    }

    // Applying entries

    /** Called before the log's position moves to the entry. */
    void apply(Event.Applied applied) {
        Entry entry = applied.entry();
        boolean ofOtherBuild = false;
        if (entry.content() instanceof Command command) {
            if (command.build() == NONE) {
                // Without notes there is no evidence. Only the commands of earlier releases lack them.
                standing = CONFIRMED;
                loss = null;
            } else if (command.build() != build) {
                ofOtherBuild = true;
                standing = UNCONFIRMED;
                lastDoubt = entry.index();
            }
        }
        outcomes.add(applied, ofOtherBuild);
        if (standing == CONFIRMED) {
            confirmedThrough = entry.index();
        }
        Note note = entry.note();
        if (note != null && !outcomes.check(note)) {
            contradict(note);
        }
    }

    /** A result can differ while the state does not, as with a clock reading. So a note only casts doubt, and the next seal decides. */
    private void contradict(Note note) {
        standing = UNCONFIRMED;
        confirmedThrough = Math.min(confirmedThrough, Math.min(log.sealedMark(), note.command() - 1));
        lastDoubt = Math.max(lastDoubt, note.command());
        prepared = hasCopied;
    }

    // Comparing digests

    void capture(Digest digest) {
        captured = digest;
    }

    /** The member applies nothing more until it has the digest for this seal. */
    void awaitDigestFor(Seal seal) {
        earlySeal = seal;
    }

    /** The open mark was sealed or cancelled. */
    void forgetMark() {
        captured = null;
        earlySeal = null;
    }

    /** The leader's vote shows a difference long before the seal does, if the seal waits for a voter that is down. */
    void compareWithLeader() {
        Report leader = peers.leader();
        // A member that must store has sealed state. If its gate closed, it could neither store nor reach the next
        // seal.
        if (captured != null && !snapshots.mustStore() && leader != null && leader.build() == build) {
            Vote vote = leader.vote();
            disputed |= vote != null
                    && vote.mark() == log.openMark()
                    && !beforeLoss(captured).matches(vote.digest());
        }
    }

    /** A seal has settled the difference, or this member has become the leader. */
    void endDispute() {
        disputed = false;
    }

    /**
     * A matching seal confirms the state as it was at the mark. The member may have run doubtful commands since then.
     *
     * @param leads whether this member leads in the seal's term
     */
    void compare(Digest own, Seal seal, boolean leads) {
        boolean endsTrust = trustedThrough != 0 && seal.mark() > trustedThrough;
        boolean takesOver = standing == UNCONFIRMED && leads;
        if (loss != null && loss.index() < seal.mark() && own.matches(seal.digest())) {
            // The state that counts lacks the same data, as after a switch to the build that dropped it.
            loss = null;
        }
        if (!beforeLoss(own).matches(seal.digest())) {
            contradict(seal.mark());
        } else if (loss == null || loss.build() == build) {
            outcomes.confirmBefore(seal.mark());

            standing = Math.min(lastDoubt, log.lastCommand()) < seal.mark() ? CONFIRMED : UNCONFIRMED;
            confirmedThrough = standing == CONFIRMED ? log.index() : Math.max(confirmedThrough, seal.mark());
            if (trustedThrough == 0
                    && beforeLoss(own).prefersCopyOf(seal.digest())
                    && peers.hasLastingSourceFor(build)) {
                setAside();
                return;
            }
            prepared = true;
            snapshots.keepSealedState();
            // After a restart, nobody would vouch for the replay that has led to this state.
            if ((endsTrust || takesOver) && standing == CONFIRMED && log.isSealed()) {
                snapshots.insist();
            }
        }
        if (endsTrust) {
            trustedThrough = 0;
        }
    }

    // Giving the state up

    /** The log shows that this state is wrong. Only an operator's trust lets the member keep it. */
    private void contradict(long entry) {
        if (entry <= trustedThrough) {
            doubtAll(entry);
        } else {
            stop(COPYING);
        }
    }

    private void doubtAll(long entry) {
        standing = UNCONFIRMED;
        confirmedThrough = -1;
        lastDoubt = Math.max(lastDoubt, entry);
    }

    void stop(Standing reason) {
        standing = reason;
        aside = null;
        prepared = hasCopied;
        confirmedThrough = -1;
        captured = null;
        snapshots.stopInsisting();
        outcomes.dropUnchecked();
    }

    private void setAside() {
        SetAside usable = new SetAside(summary(), standing, confirmedThrough);
        stop(COPYING);
        aside = usable;
    }

    /** Returns to the state that was set aside. */
    void resume() {
        SetAside usable = Objects.requireNonNull(aside);
        returnTo(usable.summary);
        standing = usable.standing;
        confirmedThrough = usable.confirmedThrough;
    }

    /** A member that could not read the state tries a copy, because a later state may be readable. */
    void tryToReadAgain() {
        standing = standing == FORWARDING ? COPYING : standing;
    }

    // Loading a state

    private void returnTo(Summary summary) {
        aside = null;
        log.returnTo(summary);
        outcomes.returnTo(summary);
        captured = summary.captured();
        loss = summary.loss();
    }

    /** Only confirmed state passes the gate, so whatever can be loaded was confirmed. */
    void restore(Summary summary) {
        returnTo(summary);
        standing = CONFIRMED;
        confirmedThrough = log.index();
        lastDoubt = 0;
        earlySeal = null;
        disputed = false;
        outcomes.forgetFindings();
        snapshots.restored();
    }

    /** This build cannot read the state that it has just tried to load. */
    void failToRead() {
        hasCopied = false;
        stop(FORWARDING);
    }

    /** Notes whether this build has dropped data from the state that it has just loaded. Returns false if that makes the state wrong. */
    boolean accountForLoss(Digest written, Digest loaded) {
        boolean convertedBack = loss != null && loss.build() != build && loaded.matches(loss.before());
        if (convertedBack) {
            // Another build has only converted the state, and this build has converted it back.
            loss = null;
            captured = captured == null ? null : loaded;
        } else if (!loaded.matches(written)) {
            boolean lostTwice = wasReducedByOtherBuild();
            loss = new Loss(build, log.index(), written, loaded);
            if (lostTwice) {
                // No seal can tell whether both losses together have left the state that counts.
                contradict(log.index());
                return false;
            }
        }
        return true;
    }

    /** Whether another build has dropped data from this state. */
    boolean wasReducedByOtherBuild() {
        return loss != null && loss.build() != build;
    }

    /** The state that was just loaded counts only if the log goes on with a switch to the build that wrote it. Its seal confirms it. */
    void awaitSwitch() {
        standing = UNCONFIRMED;
        confirmedThrough = -1;
    }

    /** The state that was just loaded is a copy, which no replay of the log can bring back. */
    void adoptCopy() {
        hasCopied = true;
        prepared = true;
        snapshots.loadedCopy();
        snapshots.invalidate();
        snapshots.insist();
    }

    /** The state that was just loaded has never passed the gate. */
    void doubtLoaded() {
        if (isUsable()) {
            doubtAll(log.index());
            snapshots.invalidate();
        }
    }

    void checkInvariants() {
        require(
                standing != CONFIRMED || confirmedThrough == log.index(),
                "a confirmed state is confirmed up to the last entry");
        require(isUsable() || confirmedThrough < 0, "nothing passes the gate of a member without a usable state");
        require(standing != CONFIRMED || !wasReducedByOtherBuild(), "a loss is confirmed only for its build");
        require(log.openMark() != 0 || (captured == null && earlySeal == null), "a digest belongs to the open mark");
    }
}
