package io.raftify.member.apply;

import io.raftify.internal.DataLayout;
import io.raftify.node.NodeStartException;
import io.raftify.node.RaftNodeSettings;
import io.raftify.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where the engine keeps snapshots: in the data directory, or, for a member without one, in a temporary directory that
 * goes when the member stops, as its log does.
 *
 * @param temporary whether {@link #release()} removes it
 */
public record SnapshotDirectory(Path path, boolean temporary) {

    private static final Logger log = LoggerFactory.getLogger(SnapshotDirectory.class);

    public static SnapshotDirectory of(RaftNodeSettings settings) {
        Path dataDir = settings.dataDir();
        try {
            if (dataDir == null) {
                return new SnapshotDirectory(Files.createTempDirectory("raftify-" + settings.nodeId() + "-"), true);
            }
            Path snapshots = dataDir.resolve(DataLayout.SNAPSHOTS);
            checkBackup(dataDir, snapshots);
            return new SnapshotDirectory(snapshots, false); // The engine creates it once the log has been checked.
        } catch (IOException notMade) {
            throw new NodeStartException(
                    NodeStartException.Reason.DIRECTORY_UNWRITABLE,
                    "The directory for snapshots in " + dataDir + " cannot be used: " + notMade.getMessage(),
                    notMade);
        }
    }

    /** The entries of a data directory, which may be missing, without the one that a new file system has. */
    public static List<Path> contents(Path dataDir) throws IOException {
        return DurableFiles.exists(dataDir)
                ? DurableFiles.list(dataDir).stream()
                        .filter(entry -> !entry.endsWith(DataLayout.LOST_AND_FOUND))
                        .toList()
                : List.of();
    }

    /** Rejects a partly unpacked backup, from which a cluster would begin with no state. */
    private static void checkBackup(Path dataDir, Path snapshots) throws IOException {
        Path note = dataDir.resolve(DataLayout.RESTORED_NOTE);
        if (DurableFiles.exists(note)) {
            if (SnapshotFile.newest(snapshots) == null) {
                throw new NodeStartException(
                        NodeStartException.Reason.CORRUPT,
                        "The backup in " + dataDir + " is incomplete: it has " + DataLayout.RESTORED_NOTE
                                + " but no snapshot. Unpack it" + " again into an empty directory.");
            }
            DurableFiles.sync(note);
        }
    }

    public void release() {
        if (!temporary) {
            return;
        }
        try {
            DurableFiles.deleteTree(path);
        } catch (IOException left) {
            log.warn("The temporary directory {} could not be removed: {}", path, left.toString());
        }
    }
}
