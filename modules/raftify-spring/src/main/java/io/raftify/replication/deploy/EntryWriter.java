package io.raftify.replication.deploy;

import io.raftify.replication.wire.LeaderNote;
import io.raftify.seam.Referee;
import io.raftify.seam.WorkReferee;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Tells which release has written an entry. An instance is the referee of a state machine without a {@link Deployment}, as in a replay by
 * the test kit. Used by the thread that applies.
 *
 * @since 0.1.0
 */
@NullMarked
public final class EntryWriter implements Referee {

    private final WorkReferee workload;
    private boolean preview5;

    public EntryWriter(WorkReferee workload) {
        this.workload = workload;
    }

    /** Whether the leader ran preview 5, or had a follower that did. An entry without a note does not show its release. */
    static boolean isPreview5(LeaderNote note) {
        return (note.getEarlierBuild() != 0 && note.getBuild() == 0) || note.getBesidePreview5();
    }

    /** Whether the current entry is applied as preview 5 applies it. */
    public boolean isPreview5() {
        return preview5;
    }

    @Override
    public String refusalOfPeers() {
        return "nothing would compare its replicated beans with those of its peers. Call start() on the HistoryGuard bean before"
                + " the member starts (docs/extension-points.md)";
    }

    @Override
    public byte @Nullable [] migratedKeyName(byte[] command) {
        return MigratedKeyNames.of(command);
    }

    @Override
    public WorkReferee workload() {
        return workload;
    }

    @Override
    public void applying(Logged entry) {
        preview5 = isPreview5(LogReader.noteOf(entry));
    }
}
