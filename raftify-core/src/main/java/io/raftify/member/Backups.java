package io.raftify.member;

import io.raftify.node.RaftNodeSettings;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;

/** Writes the newest snapshot as a backup. */
final class Backups {

    private final RaftNodeSettings settings;
    private final SnapshotDirectory snapshotDirectory;
    private final Applier applier;

    Backups(RaftNodeSettings settings, SnapshotDirectory snapshotDirectory, Applier applier) {
        this.settings = settings;
        this.snapshotDirectory = snapshotDirectory;
        this.applier = applier;
    }

    void backUp(OutputStream out) throws IOException {
        String about = "The state of cluster '" + settings.clusterName() + "' up to entry " + applier.snapshotIndex()
                + ", written by member " + settings.nodeId() + " at " + Instant.now()
                + ".\nA member that finds this file in its data directory waits to begin a new cluster: raftify recover\n";
        NewCluster.backUp(snapshotDirectory.path(), about, out);
    }
}
