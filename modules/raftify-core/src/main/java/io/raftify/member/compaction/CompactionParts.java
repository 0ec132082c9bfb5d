package io.raftify.member.compaction;

import io.raftify.member.apply.ApplyParts;
import io.raftify.member.apply.Snapshots;
import io.raftify.member.calls.CallParts;
import io.raftify.member.common.MemberContext;
import io.raftify.member.consensus.Consensus;
import io.raftify.member.peers.PeerParts;
import io.raftify.seam.KeyRetention;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/** The parts that compact this member, and have all members compact. */
public record CompactionParts(LocalCompaction local, ClusterCompaction cluster) {

    public static CompactionParts create(
            MemberContext context,
            Consensus consensus,
            ApplyParts apply,
            Snapshots snapshots,
            PeerParts peers,
            CallParts calls,
            Supplier<KeyRetention> keys) {
        Path snapshotDirectory = apply.directory().path();
        // The memory store writes its snapshots to a temporary directory.
        Path dataDir = apply.directory().temporary() ? null : context.settings().dataDir();
        DirectoryFiles files =
                new DirectoryFiles(Objects.requireNonNullElse(dataDir, snapshotDirectory), snapshotDirectory);
        CompactionSteps steps =
                new CompactionSteps(context, consensus, apply.applier(), apply.room(), snapshots, calls, files);
        LocalCompaction local = new LocalCompaction(
                context.self(), apply.applier().checkpoints().tables(), steps, files);
        return new CompactionParts(
                local, new ClusterCompaction(context, peers.members()::now, local, () -> retained(keys.get())));
    }

    private static List<String> retained(KeyRetention keys) {
        List<String> retained = new ArrayList<>();
        if (keys.keys() > 0) {
            retained.add("Idempotency keys (" + keys.keys()
                    + ") keep the results of their commands until they expire. See 'raftify keys'.");
        }
        return retained;
    }

    /** Call after the member has stopped taking part. */
    public void close() {
        cluster.close();
        local.close();
    }
}
