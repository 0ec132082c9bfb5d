package io.raftify.member.recovery;

import io.raftify.member.apply.ApplyParts;
import io.raftify.member.apply.Snapshots;
import io.raftify.member.calls.CallParts;
import io.raftify.member.calls.Calls;
import io.raftify.member.common.MemberContext;
import io.raftify.member.consensus.Consensus;
import io.raftify.member.peers.PeerParts;
import io.raftify.node.RaftNodeSettings;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The parts that write backups, replace damaged snapshots and decide when a new cluster may begin. */
public record RecoveryParts(
        SnapshotRenewal renewal,
        NewCluster newCluster,
        ClusterPause pause,
        FoundingCheck founding,
        FounderGuard founder,
        ForcedRecovery forced,
        Backups backups) {

    public static RecoveryParts create(
            MemberContext context,
            Consensus consensus,
            ApplyParts apply,
            Snapshots snapshots,
            PeerParts peers,
            CallParts calls,
            @Nullable Supplier<@Nullable String> foundingGuard) {
        Calls commands = calls.commands();
        RaftNodeSettings settings = context.settings();
        SnapshotRenewal renewal = new SnapshotRenewal(apply.directory().path(), commands, snapshots);
        NewCluster newCluster = new NewCluster(settings, peers.identity(), consensus);
        FounderGuard founder = new FounderGuard(
                settings,
                context.store().diskId(),
                peers.identity(),
                newCluster,
                peers.members()::now,
                context.failStop());
        ForcedRecovery forced = new ForcedRecovery(context, consensus, peers, newCluster);
        Backups backups = new Backups(
                settings,
                apply.directory(),
                apply.applier(),
                consensus,
                commands,
                snapshots,
                peers.identity()::cluster);
        ClusterPause pause = new ClusterPause(
                context, peers, newCluster, calls.reads(), apply.applier().referee());
        FoundingCheck founding = new FoundingCheck(context, peers, foundingGuard);
        return new RecoveryParts(renewal, newCluster, pause, founding, founder, forced, backups);
    }
}
