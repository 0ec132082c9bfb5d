package io.raftify.engine;

import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.storage.LogStorage;
import io.raftify.internal.DataLayout;
import io.raftify.member.apply.SnapshotFile;
import io.raftify.node.NodeStartException;
import io.raftify.node.NodeStartException.Reason;
import io.raftify.storage.DataDirectory;
import io.raftify.storage.DurableFiles;
import io.raftify.storage.OwnerOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the snapshot and the log fit together before the engine opens them. The engine deletes older snapshots
 * before it reads the newest, and waits forever if the log begins after the snapshot.
 */
final class StartupCheck {

    private StartupCheck() {}

    /**
     * Checks the files without changing them, then makes the snapshot durable.
     *
     * @return the term of the newest snapshot; 0 if there is none
     */
    static long run(Path snapshots, LogStorage log) {
        try {
            Path newest = SnapshotFile.newest(snapshots);
            requireOnlySnapshots(snapshots);
            SnapshotMeta meta = newest == null ? SnapshotMeta.getDefaultInstance() : check(snapshots, newest);
            if (log.getFirstLogIndex() > meta.getLastIncludedIndex() + 1) {
                throw SnapshotFile.missing(snapshots, log.getFirstLogIndex());
            }
            requireOwnChecksum(log.getEntry(log.getLastLogIndex()));
            Files.createDirectories(snapshots, OwnerOnly.directory(snapshots));
            if (newest != null) {
                // It may be an unpacked backup, or the last process may have ended before syncing its name.
                for (Path file : DurableFiles.list(newest)) {
                    if (!file.toString().endsWith(DataLayout.TEMPORARY_SUFFIX)) {
                        DurableFiles.sync(file);
                    }
                }
                DataDirectory.sync(newest);
                DataDirectory.sync(snapshots);
            }
            return meta.getLastIncludedTerm();
        } catch (IOException failed) {
            throw unreadable(snapshots, failed);
        }
    }

    static NodeStartException unreadable(Path snapshots, IOException cause) {
        return new NodeStartException(
                Reason.DIRECTORY_UNWRITABLE,
                "The snapshots in " + snapshots + " cannot be opened: " + cause
                        + ". Check the disk and the permissions, then start again.",
                cause);
    }

    private static void requireOnlySnapshots(Path snapshots) throws IOException {
        for (Path entry : DurableFiles.exists(snapshots) ? DurableFiles.list(snapshots) : List.<Path>of()) {
            String name = String.valueOf(entry.getFileName());
            if (name.startsWith(DataLayout.SNAPSHOT_PREFIX)
                    && !DataLayout.SNAPSHOT.matcher(name).matches()) {
                throw new NodeStartException(
                        Reason.ENGINE,
                        entry + " is named like a snapshot but has no log index. Move it out of " + snapshots + ".");
            }
        }
    }

    private static SnapshotMeta check(Path snapshots, Path newest) throws IOException {
        VerifiedSnapshots.verify(newest);
        if (DurableFiles.list(snapshots).size() > 1) {
            VerifiedSnapshots.verifyState(newest); // Restoring checks it too, but the others are deleted by then.
        }
        return VerifiedSnapshots.metaTable(newest).getMeta();
    }

    /** The store has verified its own checksum, so the engine's can differ only in its algorithm. */
    private static void requireOwnChecksum(@Nullable LogEntry entry) {
        if (entry != null && entry.isCorrupted()) {
            throw new NodeStartException(
                    Reason.UNKNOWN_FORMAT,
                    "Log entry " + entry.getId().getIndex() + " has an unknown checksum. It was probably written with"
                            + " com.alipay.sofa:jraft-core on the class path. Start the application that wrote it, run"
                            + " 'raftify backup', and restore that backup with this version.");
        }
    }
}
