package io.raftify.backup;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a cluster from beginning without data that the backup location has.
 *
 * @param abandoned the ids of the clusters that an operator has given up
 */
@NullMarked
record NewClusterCheck(BackupStore store, String clusterName, Set<String> abandoned) {

    /** See {@link io.raftify.seam.InternalNode#guardFounding}. */
    @Nullable String objectionToFounding() {
        String event = "No new cluster '" + clusterName + "' is founded, because all members are empty, ";
        Lineages lineages;
        try {
            lineages = lineages();
        } catch (IOException failed) {
            return event + "and the backups in " + store + " cannot be listed (" + failed
                    + "). An earlier cluster may have backups there. Check the store and this member's access.";
        }
        List<StoredBackup> newest = lineages.newest();
        return newest.isEmpty()
                ? null
                : event + "but " + store
                        + " has backups of an earlier one. If the members should have data, check their"
                        + " volumes. If that cluster is still running, list its members in raftify.cluster.peers."
                        + " To continue from a backup, restart all members with raftify.backup.restore"
                        + choice(lineages, newest) + ". To begin empty instead, restart them with "
                        + abandoning(lineages.notAbandoned()) + ".";
    }

    /** Throws if a cluster that came after this backup has backups of its own. */
    void checkRestore(String name) throws IOException {
        Lineages lineages = lineages();
        StoredBackup named = StoredBackup.parse(name, Map.of()).orElse(null);
        List<StoredBackup> later;
        try {
            later = lineages.laterThan(named != null ? named : BackupNote.read(store, name));
        } catch (NoSuchFileException missing) {
            return; // The download explains that.
        }
        if (!later.isEmpty()) {
            List<StoredBackup> newest =
                    lineages.newest().stream().filter(later::contains).toList();
            throw new IOException("a later cluster has backups in " + store + ", whose commands this one lacks."
                    + " The property may be left from an earlier restore. To keep those commands, set raftify.backup.restore"
                    + choice(lineages, newest.isEmpty() ? later : newest) + ". To give them up, also set "
                    + abandoning(later));
        }
    }

    private Lineages lineages() throws IOException {
        return new Lineages(store.list(clusterName), abandoned);
    }

    private static String choice(Lineages lineages, List<StoredBackup> candidates) {
        return candidates.size() == 1
                ? "=" + candidates.get(0).name()
                : " naming one of these competing backups, which 'raftify dump' can show: "
                        + lineages.describe(candidates);
    }

    private String abandoning(List<StoredBackup> backups) {
        Set<String> ids = new TreeSet<>(abandoned);
        backups.forEach(backup -> ids.add(backup.clusterId()));
        return "raftify.backup.abandoned=" + String.join(",", ids);
    }
}
