package io.raftify.engine;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import io.raftify.internal.DataLayout;
import io.raftify.member.apply.OfflineReplica;
import io.raftify.member.apply.SnapshotFile;
import io.raftify.storage.StoreReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Feeds a stopped member's data directory, or an unpacked backup, to a state machine. Only reads the directory. */
public final class OfflineReplay {

    private final MemberFiles files;

    /**
     * Verifies the directory.
     *
     * @throws IOException if it holds no member's data, or is damaged
     */
    public OfflineReplay(Path dataDir) throws IOException {
        this.files = new MemberFiles(dataDir);
        List<String> damage = files.damage();
        if (!damage.isEmpty()) {
            throw new IOException(String.join(" ", damage));
        }
    }

    /** Whether there is a snapshot, and the log still holds every entry that it covers. */
    public boolean canSkipSnapshot() throws IOException {
        return hasLog()
                && files.snapshot() != null
                && files.metadata().firstIndex() == 1
                && files.metadata().lastIndex() > 0;
    }

    /** Restores the newest snapshot, and returns the last index it covers; 0 if there is none. */
    public long restore(OfflineReplica replica) throws IOException {
        MemberFiles.Snapshot snapshot = files.snapshot();
        Path directory = SnapshotFile.newest(files.dataDir().resolve(DataLayout.SNAPSHOTS));
        if (snapshot == null || directory == null) {
            return 0;
        }
        replica.restore(directory.resolve(DataLayout.SNAPSHOT_STATE));
        return snapshot.index();
    }

    /** Applies the entries after the index, and returns their number. */
    public long applyAfter(long snapshotIndex, OfflineReplica replica) throws IOException {
        if (!hasLog()) {
            return 0;
        }
        long applied = 0;
        try (StoreReader log = files.store()) {
            for (long index = snapshotIndex + 1; index <= log.bounds().last(); index++) {
                LogEntry entry = log.entry(index);
                if (entry.getType() == EntryType.ENTRY_TYPE_DATA) {
                    replica.apply(index, entry.getId().getTerm(), entry.getData());
                    applied++;
                }
            }
        }
        return applied;
    }

    private boolean hasLog() {
        return Files.isDirectory(files.dataDir().resolve(DataLayout.LOG));
    }
}
