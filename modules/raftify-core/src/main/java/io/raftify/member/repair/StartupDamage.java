package io.raftify.member.repair;

import io.raftify.internal.DataLayout;
import io.raftify.internal.FileAccess;
import io.raftify.member.apply.SnapshotFile;
import io.raftify.node.NodeStartException;
import io.raftify.storage.DurableFiles;
import io.raftify.storage.table.SnapshotTables;
import java.io.IOException;
import java.nio.file.Path;

/** Tells damaged files from the other causes of a rejected start, which a repair would not fix. */
final class StartupDamage {

    private StartupDamage() {}

    static boolean caused(NodeStartException rejected, Path dataDir) throws IOException {
        if (DurableFiles.exists(dataDir.resolve(DataLayout.RESTORED_NOTE))) {
            return false;
        }
        return switch (rejected.reason()) {
            case CORRUPT -> true;
            case STATE_NOT_RESTORED -> isStateDamaged(dataDir);
            default -> false;
        };
    }

    private static boolean isStateDamaged(Path dataDir) throws IOException {
        Path newest = SnapshotFile.newest(dataDir.resolve(DataLayout.SNAPSHOTS));
        if (newest == null) {
            return false;
        }
        Path state = newest.resolve(DataLayout.SNAPSHOT_STATE);
        try {
            // An unknown version is damage too: later formats name their level inside the checksummed content.
            SnapshotFile.verify(state);
            return SnapshotTables.areDamaged(state);
        } catch (IOException damaged) {
            FileAccess.rethrowUnlessDamage(damaged);

            return true;
        }
    }
}
