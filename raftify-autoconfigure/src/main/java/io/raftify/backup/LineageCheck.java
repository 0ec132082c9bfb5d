package io.raftify.backup;

import io.raftify.node.NodeStatus;
import io.raftify.node.RaftNode;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records the cluster's origin, and warns of backups whose commands it may lack. The warnings follow from the store alone. */
final class LineageCheck {

    private static final Logger log = LoggerFactory.getLogger(LineageCheck.class);

    private final RaftNode node;
    private final BackupStore store;
    private final Set<String> abandoned;

    private volatile @Nullable String competing;

    LineageCheck(RaftNode node, BackupStore store, Set<String> abandoned) {
        this.node = node;
        this.store = store;
        this.abandoned = abandoned;
    }

    @Nullable String competing() {
        return competing;
    }

    /** A failure becomes the warning, because it must not prevent this cluster's backups. */
    void run(String clusterId, @Nullable Origin origin, boolean hasBackups) {
        NodeStatus status = node.status();
        try {
            Lineages lineages = new Lineages(store.list(status.clusterName()), abandoned);
            if (origin != null && lineages.origin(clusterId) == null) {
                store.write(origin.fileIn(status.clusterName() + "/" + clusterId), out -> out.write('\n'));
                lineages = new Lineages(store.list(status.clusterName()), abandoned);
            }
            // Before the first backup, a follower may be ahead of the member that records the origin.
            if (status.term() > 0 && (status.leading() || hasBackups)) {
                compare(lineages, clusterId, status);
            }
        } catch (IOException failed) {
            competing = logged(
                    competing,
                    "The lineage of the backups in " + store + " cannot be listed or recorded (" + failed
                            + "), so newer ones may exist. Check the store and this member's access.");
        }
    }

    private void compare(Lineages lineages, String clusterId, NodeStatus status) {
        List<StoredBackup> missing = lineages.missingFrom(clusterId);
        if (missing.isEmpty()) {
            competing = null;
            return;
        }
        List<StoredBackup> candidates =
                lineages.newest().stream().filter(missing::contains).toList();
        Set<String> ids = new TreeSet<>(abandoned);
        missing.forEach(backup -> ids.add(backup.clusterId()));
        competing = logged(
                competing,
                "Cluster '" + status.clusterName() + "' may lack commands of these backups in " + store + ": "
                        + lineages.describe(candidates)
                        + ". Check with 'raftify dump' whether one of them should have been restored."
                        + " To keep the current state, set raftify.backup.abandoned=" + String.join(",", ids)
                        + " or move those clusters' directories out of the location.");
    }

    private static String logged(@Nullable String previous, String warning) {
        if (!warning.equals(previous)) {
            log.warn("{}", warning);
        }
        return warning;
    }
}
