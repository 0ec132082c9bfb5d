package io.raftify.replication.agreement;

import static io.raftify.replication.agreement.Invariants.require;

/** What this member has on its disk, and whether it must write its state there. */
final class Snapshots {

    /** The calls that a switch has delayed get the disk and the processor for this many election timeouts, before a snapshot does. */
    private static final int TIMEOUTS_BEFORE_OWED_SNAPSHOT = 2;

    private final LogPosition log;
    private final Ticks ticks;

    private boolean due;
    private boolean storing;

    /** Whether a replay of the log might not lead to this state again. The member applies nothing until the state is stored. */
    private boolean mustStore;

    /** The last command in the snapshot on disk, or -1 if that snapshot does not lead to the current state. */
    private long stored;

    /** The last mark whose sealed state this member has had in a way that survives a restart. */
    private long kept;

    /** Whether the state that this member has loaded last is a copy. */
    private boolean copied;

    /** Whether this member has caught up in this run. A stored copy counts, because a read would wait for a further one. */
    private boolean caughtUp;

    /** Whether a switch to this build has relied on this member's replay. The member stores its state once it has caught up. */
    private boolean owed;

    /** When this member has read the last switch. */
    private long switchedAt;

    Snapshots(LogPosition log, Ticks ticks) {
        this.log = log;
        this.ticks = ticks;
    }

    boolean isDue() {
        return due;
    }

    boolean mustStore() {
        return mustStore;
    }

    long stored() {
        return stored;
    }

    long kept() {
        return kept;
    }

    /**
     * See {@link Report.Preparation#kept}. The leader cannot tell a backlog from a slow snapshot. It would allow each rehearsal more
     * time until the backlog fits, and then pause commands for the rest of that backlog.
     */
    long reportedKept() {
        return caughtUp ? kept : 0;
    }

    boolean hasCaughtUp() {
        return caughtUp;
    }

    /** See {@link Event.CaughtUp}. */
    void caughtUp() {
        caughtUp = true;
    }

    boolean isOwed() {
        return owed;
    }

    /** Whether a replay from the snapshot on disk leads to the current state. */
    boolean leadsToState() {
        return stored >= 0;
    }

    /** Whether the snapshot on disk lacks commands, and no other snapshot is being written. */
    boolean isOutdated() {
        return stored < log.lastCommand() && !storing;
    }

    void request() {
        due = true;
    }

    /** The member applies nothing more until it has stored its state. */
    void insist() {
        mustStore = true;
        due = true;
    }

    /** Returns whether a snapshot must begin now. If so, it counts as begun. */
    boolean beginIfDue() {
        boolean begins = due && !storing;
        if (begins) {
            due = false;
            storing = true;
        }
        return begins;
    }

    void succeeded(Summary summary) {
        storing = false;
        stored = summary.lastCommand();
        kept = Math.max(kept, summary.lastSeal().mark());
        caughtUp |= copied;
        mustStore &= due;
    }

    void failed(boolean leads) {
        storing = false;
        due |= mustStore;
        // If the state has a value that cannot be stored, only a command can replace it.
        mustStore &= !leads;
    }

    /** A snapshot that hangs must not stop the cluster for longer than one that fails. */
    void leaderTimedOut() {
        if (storing) {
            mustStore = false;
        }
    }

    /** The member has read a switch. */
    void switched(boolean toOwnBuild) {
        owed = toOwnBuild && stored < log.lastCommand();
        switchedAt = ticks.now();
    }

    /** Requests the snapshot that {@link #isOwed}, once the calls that the switch has delayed have had their time. */
    void requestOwed(boolean confirmed) {
        if (ticks.now() - switchedAt >= TIMEOUTS_BEFORE_OWED_SNAPSHOT * ticks.electionTimeout()) {
            owed = false;
            due |= confirmed && !storing;
        }
    }

    /** The member has the state of the last seal. That counts for a rehearsal if a restart would lead to it again. */
    void keepSealedState() {
        kept = leadsToState() ? log.sealedMark() : kept;
    }

    /** The member has a state to which its snapshot does not lead. */
    void invalidate() {
        stored = -1;
    }

    /** The state that the member has just loaded is a copy. */
    void loadedCopy() {
        copied = true;
    }

    /** The member has given up its state, so there is nothing to store. */
    void stopInsisting() {
        mustStore = false;
    }

    /** The member has loaded a state, and its shell has abandoned any unfinished snapshot. */
    void restored() {
        stored = log.lastCommand();
        copied = false;
        owed = false;
        storing = false;
        mustStore = false;
    }

    void checkInvariants() {
        require(!mustStore || storing || due, "a member that waits for a snapshot has asked for one");
    }
}
