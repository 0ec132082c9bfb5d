package io.raftify.storage.table;

import io.raftify.storage.DataDirectory;
import io.raftify.storage.MemberStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Compacts a member's block file. It is valid until the member installs a snapshot. One thread compacts at a time.
 *
 * <p>The old file is deleted when a snapshot that names the new one is committed, and the last view of it has closed. Until that
 * snapshot, a restart opens the old file and deletes the new one.
 */
public final class TableCompactor {

    private final TableSet set;
    private final Merger merger;

    TableCompactor(TableSet set, Merger merger) {
        this.set = set;
        this.merger = merger;
    }

    /** Returns a condition that holds once the snapshots that are committed now are in the block file. */
    public BooleanSupplier mergeOfCommitted() {
        Checkpoint awaited = merger.unmerged();
        return () -> {
            set.requireUsable();
            Checkpoint merged = set.lastMerged();
            return awaited == null || (merged != null && merged.number() >= awaited.number());
        };
    }

    /** Whether the block file is at rest, so that its size tells what a copy needs. */
    public boolean isIdle() {
        return merger.isIdle();
    }

    /**
     * Copies the live rows to a new file, and continues with that. Does nothing unless the rows are on disk.
     *
     * @param room asked before each mebibyte
     */
    public void compact(RoomCheck room) throws IOException {
        Generation source = set.existingGeneration();
        if (source != null && set.directory().isOnDisk()) {
            Compaction.run(set, source, room);
        }
    }

    /** Whether the newest snapshot still names a file that was compacted. */
    public boolean needsSnapshot() {
        return set.replaced().stream().anyMatch(old -> !old.isRetired());
    }

    /** Whether a snapshot, a transfer, a backup or a query still needs a file that was compacted. */
    public boolean holdsOldFile() {
        return !set.replaced().isEmpty();
    }

    /** Call before {@link #compact}. Finishing it, after a later snapshot, makes sure that all files of this moment are gone. */
    public MemberStore.Purge beginPurge() throws IOException {
        TableDirectory directory = set.directory();
        List<Path> files = directory.list();
        return () -> {
            set.requireOpen();
            if (holdsOldFile()) {
                throw new IOException("the old table file is still in use");
            }
            Generation current = set.existingGeneration();
            for (Path file : files) {
                if (current == null || !file.equals(current.path())) {
                    Files.deleteIfExists(file);
                }
            }
            if (!files.isEmpty()) {
                DataDirectory.sync(directory.path());
            }
        };
    }
}
