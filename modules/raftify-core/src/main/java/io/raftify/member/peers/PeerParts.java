package io.raftify.member.peers;

import io.raftify.member.apply.ApplyParts;
import io.raftify.member.common.MemberContext;
import io.raftify.member.consensus.Consensus;
import io.raftify.member.wire.Pause;

/** The parts that track the other members. */
public record PeerParts(
        Members members,
        Announcements announcements,
        DiskIdentity identity,
        ClusterTime time,
        ClockWarnings clockWarnings,
        IncompatiblePeers incompatible,
        PeerWatch watch,
        ApplyBacklog backlog,
        LogRetention retention,
        ReplicationWatch replication,
        PeerProbe probe) {

    public static PeerParts create(
            MemberContext context,
            Consensus consensus,
            ApplyParts apply,
            Members members,
            Announcements announcements,
            MemberClock clock) {
        String self = context.self();
        DiskIdentity identity = new DiskIdentity(
                self,
                () -> members.now().all(),
                context.store(),
                context.disk(),
                consensus::storedTerm,
                () -> apply.storedIndex(consensus),
                consensus::termAt);
        ClusterTime time = new ClusterTime(
                self, clock, () -> members.now().voters(), apply.applier().state()::logTime);
        ClockWarnings clockWarnings = new ClockWarnings(self, time);
        // A member of another cluster must get the refusal that tells it so.
        IncompatiblePeers incompatible = new IncompatiblePeers(
                self,
                apply.applier().referee(),
                cluster -> identity.pause() == Pause.PAUSED && !identity.isAnotherCluster(cluster));
        PeerWatch watch = new PeerWatch(
                self,
                members,
                context.transport(),
                identity,
                announcements,
                time,
                incompatible,
                apply.room().reserve()::describe);
        ApplyBacklog backlog = new ApplyBacklog(self, watch, consensus::termAt);
        LogRetention retention = new LogRetention(
                watch,
                apply.schedule(),
                consensus,
                context.store(),
                apply.room(),
                apply.applier().checkpoints());
        ReplicationWatch replication = new ReplicationWatch(
                consensus, watch, members, context.settings().electionTimeout());
        PeerProbe probe = new PeerProbe(
                context.settings(),
                watch,
                consensus,
                () -> Math.max(apply.engineApplied(consensus), apply.applied().known()));
        return new PeerParts(
                members,
                announcements,
                identity,
                time,
                clockWarnings,
                incompatible,
                watch,
                backlog,
                retention,
                replication,
                probe);
    }
}
