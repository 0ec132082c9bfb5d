package io.raftify.cli.legacy;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.google.protobuf.ByteString;
import io.raftify.cli.migration.MigrationException;
import io.raftify.cli.migration.Source;
import io.raftify.engine.MemberFiles;
import io.raftify.storage.DamagedException;
import io.raftify.storage.LogBounds;
import io.raftify.storage.StoreReader;
import io.raftify.storage.lmdb.NamedDatabases;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Presents a data directory of preview 1 as a current store. Its log begins after the newest snapshot. */
public final class LegacyDirectory implements StoreReader {

    private static final String REJOIN =
            " Migrate the other members and start them, then start this one with an empty data"
                    + " directory: it receives the state from them.";

    private final Path dataDir;
    private final NamedDatabases file;
    private final LegacyStore store;
    private final LegacyRecords records;
    private final LegacyEntries entries;
    private final LogBounds bounds;

    private LegacyDirectory(Path dataDir, NamedDatabases file, boolean customStateMachine)
            throws IOException, DamagedException {
        this.dataDir = dataDir;
        this.file = file;
        this.store = new LegacyStore(file);
        this.records = LegacyRecords.read(store, dataDir);
        this.bounds = tail(store, new MemberFiles(dataDir).verifiedSnapshot());
        this.entries = new LegacyEntries(store, bounds.first() - 1, customStateMachine);
    }

    /** Opens the directory read-only, and rejects it if it is damaged. */
    public static Source open(Path dataDir, boolean customStateMachine) throws IOException {
        if (Files.exists(dataDir.resolve("diverged/not-serving.txt"))) {
            throw new MigrationException("The state in " + dataDir + " has diverged from the other members." + REJOIN);
        }
        Path data = dataDir.resolve("log/data.mdb");
        if (Files.notExists(data)) {
            throw damaged(dataDir, new DamagedException("log/data.mdb is missing"));
        }
        NamedDatabases file;
        try {
            file = new NamedDatabases(data);
        } catch (DamagedException e) {
            throw damaged(dataDir, e);
        }
        try {
            LegacyDirectory directory = new LegacyDirectory(dataDir, file, customStateMachine);
            LegacySnapshot snapshot = new LegacySnapshot(directory.bounds.first() - 1, customStateMachine);
            return new Source(
                    "release bc57241", directory.records.nodeId(), directory.records.cluster(), directory, snapshot);
        } catch (DamagedException e) {
            file.close();
            throw damaged(dataDir, e);
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    private static LogBounds tail(LegacyStore store, MemberFiles.@Nullable Snapshot snapshot)
            throws IOException, DamagedException {
        LogBounds all = store.bounds();
        long covered = snapshot == null ? 0 : snapshot.index();
        if (all.first() > covered + 1) {
            throw new DamagedException(
                    "the log begins at entry " + all.first() + ", and the snapshot before it is missing");
        }
        // After a crash during snapshot installation, the log may still be that of a deposed leader (Raft paper,
        // section 7).
        boolean conflicts = snapshot != null
                && all.contains(covered)
                && store.entry(covered).getId().getTerm() != snapshot.term();
        return conflicts ? LogBounds.emptyAt(covered + 1) : all.from(covered + 1);
    }

    private static MigrationException damaged(Path dataDir, DamagedException cause) {
        return new MigrationException(
                "The data directory " + dataDir + " is damaged: " + cause.getMessage() + "." + REJOIN);
    }

    @Override
    public LogBounds bounds() {
        return bounds;
    }

    @Override
    public LogEntry entry(long index) throws IOException {
        try {
            LogEntry entry = store.entry(index);
            if (entry.getType() == EntryType.ENTRY_TYPE_DATA) {
                ByteString data = entry.getData() == null
                        ? ByteString.EMPTY
                        : ByteString.copyFrom(entry.getData().duplicate());
                entry.setData(ByteBuffer.wrap(entries.convert(index, data)));
            }
            // Also for unchanged entries: that release's engine used another checksum algorithm.
            entry.setChecksum(entry.checksum());
            return entry;
        } catch (DamagedException e) {
            throw damaged(dataDir, e);
        }
    }

    @Override
    public Map<String, byte[]> records() {
        return records.converted();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
