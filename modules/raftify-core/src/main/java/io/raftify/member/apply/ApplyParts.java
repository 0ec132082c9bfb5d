package io.raftify.member.apply;

import io.raftify.member.common.MemberContext;
import io.raftify.member.consensus.Consensus;
import io.raftify.member.consensus.Membership;
import io.raftify.member.consensus.Replica;
import io.raftify.member.dedup.ExactlyOnce;
import io.raftify.node.RaftNodeSettings;
import io.raftify.seam.Referee;
import io.raftify.seam.TimingListener;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The parts that apply the log. They are created before the engine, which drives them. */
public record ApplyParts(
        SnapshotDirectory directory,
        AppliedIndex applied,
        Parking parking,
        DiskRoom room,
        SnapshotSchedule schedule,
        Applier applier) {

    public static ApplyParts create(
            MemberContext context,
            SnapshotDirectory directory,
            ExactlyOnce state,
            Supplier<Membership> members,
            Supplier<List<String>> peersShortOfRoom,
            Consumer<String> onParked,
            TimingListener timing) {
        RaftNodeSettings settings = context.settings();
        AppliedIndex applied = new AppliedIndex();
        Parking parking =
                new Parking(context.self(), settings.electionTimeout(), Referee.of(state.stateMachine()), onParked);
        DiskRoom room = new DiskRoom(settings, members, context.store(), peersShortOfRoom);
        SnapshotSchedule schedule = new SnapshotSchedule(
                settings.snapshotEntries(), settings.snapshotBytes(), settings.snapshotInterval(), room);
        Applier applier =
                new Applier(settings, directory, state, applied, context.failStop(), parking, room, schedule, timing);
        return new ApplyParts(directory, applied, parking, room, schedule, applier);
    }

    /** This part and the next one need the engine. */
    public Snapshots createSnapshots(MemberContext context, Consensus consensus) {
        return new Snapshots(consensus, applier, room, context.disk(), context.clock());
    }

    public BacklogRoom createBacklogRoom(MemberContext context, Consensus consensus) {
        return new BacklogRoom(
                context.self(),
                this::snapshotSpace,
                () -> deliveredIndex(consensus.peek()),
                context.settings().electionTimeout());
    }

    public UnfitSnapshot createUnfitSnapshot(MemberContext context) {
        return new UnfitSnapshot(context.self(), this::snapshotSpace, room::refusedSnapshots, schedule);
    }

    private SnapshotSpace snapshotSpace() {
        return room.snapshotSpace(schedule.lastSize());
    }

    /** The engine's applied index, without the entries that a parked state machine has skipped. May block. */
    public long engineApplied(Consensus consensus) {
        long engine = consensus.state().appliedIndex();
        // In this order: the member stops before the engine counts a skipped entry.
        long stoppedAt = applier.stoppedAt();
        return stoppedAt == Replica.NOT_STOPPED ? engine : Math.min(engine, stoppedAt);
    }

    /**
     * The last entry that the apply thread has applied or passed over. The engine alone counts an entry only at the end of its batch. It also
     * counts the entries that wait for a checkpoint, although the member is behind by those.
     */
    public long deliveredIndex(Consensus.State engine) {
        return applier.awaitsCheckpoint() ? applied.known() : Math.max(engine.appliedIndex(), applied.known());
    }

    /**
     * The last entry in the state. Unlike {@link #deliveredIndex}, it leaves out the entries that the member has passed over, and grows while
     * the member returns to them. Does not block.
     */
    public long stateIndex(Consensus.State engine) {
        // In this order: the member stops before the engine counts an entry that it passes over.
        long delivered = deliveredIndex(engine);
        long stoppedAt = applier.stoppedAt();
        return stoppedAt == Replica.NOT_STOPPED ? delivered : Math.max(stoppedAt, applied.known());
    }

    /** The last index in the stored log or snapshot, also after the engine has stopped. */
    public long storedIndex(Consensus consensus) {
        return Math.max(consensus.storedIndex(), applier.snapshotIndex());
    }
}
