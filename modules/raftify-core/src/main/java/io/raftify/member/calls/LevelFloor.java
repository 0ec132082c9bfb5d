package io.raftify.member.calls;

import io.raftify.member.apply.Parking;
import io.raftify.member.common.FormatLevel;
import io.raftify.member.consensus.Consensus;
import io.raftify.member.dedup.ExactlyOnce;
import io.raftify.member.wire.Entry;
import io.raftify.node.InvalidSettingException;
import io.raftify.node.UnsupportedEntryException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this member may propose entries. Its entries run at {@link FormatLevel#LOWEST} or higher, so the first one raises data
 * of a lower level. That changes what commands do, and the operator must accept it first. Thread-safe.
 */
@NullMarked
public final class LevelFloor implements Calls.Levels {

    private static final String PROPERTY = "raftify.format.max-level";

    private final ExactlyOnce state;
    private final Parking parking;

    /** Whether the operator has accepted the lowest level, or the stored log has an entry that raises the cluster to it. */
    private volatile boolean accepted;

    /** Whether this member has seen all entries that the cluster had when the member started. */
    private volatile boolean upToDate;

    LevelFloor(ExactlyOnce state, Parking parking, boolean accepted) {
        this.state = state;
        this.parking = parking;
        this.accepted = accepted;
    }

    /**
     * Checks the snapshot that the member has loaded, and the log after it.
     *
     * @throws InvalidSettingException if that data is below the lowest level, and the operator has not accepted the raise
     */
    public void checkStoredData(Consensus consensus, long snapshotIndex) {
        boolean used = !looksNew();
        int level = state.format().highestSeen();
        long last = consensus.state().lastIndex();
        for (long index = snapshotIndex + 1; !accepted && level < FormatLevel.LOWEST && index <= last; index++) {
            Entry entry = read(consensus, index);
            used |= entry.hasCommand();
            level = Math.max(level, FormatLevel.isNamedBy(entry) ? entry.getFormatLevel() : FormatLevel.BASE);
        }
        if (level >= FormatLevel.LOWEST) {
            accepted = true;
        } else if (used && !accepted) {
            throw new InvalidSettingException(PROPERTY, explanation(level));
        }
    }

    /** An entry of the engine says nothing about the level. Nor does an unreadable one, at which the member parks later. */
    private static Entry read(Consensus consensus, long index) {
        Consensus.Entry stored = consensus.entry(index);
        try {
            return stored == null ? Entry.getDefaultInstance() : ExactlyOnce.parse(index, stored.bytes());
        } catch (UnsupportedEntryException unreadable) {
            return Entry.getDefaultInstance();
        }
    }

    /** This member has caught up, or has begun to lead. */
    public void upToDate() {
        upToDate = true;
    }

    /** Whether the entries that this member has applied hold no data. */
    boolean looksNew() {
        return state.logTime() == 0;
    }

    @Override
    public void stamp(Entry.Builder entry) {
        if (state.format().current() < FormatLevel.LOWEST && entry.getFormatLevel() == 0) {
            entry.setFormatLevel(FormatLevel.LOWEST).setTablesInHeap(state.hasTablesInHeap());
        }
    }

    @Override
    public @Nullable String refusal() {
        boolean mayPropose = accepted || !isBelow() || (knowsData() && looksNew());
        return mayPropose ? null : "this member has not confirmed the cluster's format level yet";
    }

    /** Whether the cluster has data below the lowest level, and this member should raise it. */
    public boolean isRaiseDue() {
        return accepted && hasLowData();
    }

    /** Why a member that has started empty must stop, now that it has the cluster's data; null if it may continue. */
    public @Nullable String failure() {
        return !accepted && hasLowData() ? explanation(state.format().highestSeen()) : null;
    }

    private boolean hasLowData() {
        // In this order, because an entry raises the level before it advances the time.
        return knowsData() && !looksNew() && isBelow();
    }

    private boolean knowsData() {
        return upToDate && parking.parked() == null;
    }

    private boolean isBelow() {
        return state.format().highestSeen() < FormatLevel.LOWEST;
    }

    private static String explanation(int level) {
        return "The cluster's data is at format level " + level + ", and this release runs only at level 4 or higher."
                + " Level 4 changes two things. Advice such as @Cacheable, @Retryable and @Transactional is skipped inside a command."
                + " A command fails beyond the limit of its writes to stored maps, where levels 1 and 2 only warn."
                + " Check your commands for both (docs/old-data.md). Then set " + PROPERTY
                + "=4 on every member, or call"
                + " RaftNode.limitFormatLevel(4) without Spring Boot. The level cannot be lowered afterwards.";
    }
}
