package io.raftify.engine;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.SnapshotCopierOptions;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotWriter;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.Utils;
import io.raftify.internal.DataLayout;
import io.raftify.internal.FileAccess;
import io.raftify.member.apply.SnapshotFile;
import io.raftify.member.consensus.ReplicaTables;
import io.raftify.node.NodeStartException;
import io.raftify.node.NodeStartException.Reason;
import io.raftify.storage.DurableFiles;
import io.raftify.storage.OwnerOnly;
import io.raftify.storage.table.DamagedTablesException;
import io.raftify.storage.table.SnapshotTables;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The engine's snapshots on disk, of which the one before is removed when a new one is there. One that this member writes is
 * read back; one that comes from a peer is synced and read here, before it takes the other's
 * place: the engine itself would notice a damaged one only when it is restored, with nothing left to go back to.
 *
 * <p>Which index and term a snapshot stands for is in a file of the engine's that has no checksum. It gets one in a
 * {@link SnapshotChecksum}, and is read only if that fits.
 */
final class VerifiedSnapshots extends LocalSnapshotStorage {

    private static final Logger log = LoggerFactory.getLogger(VerifiedSnapshots.class);

    private final Path path;
    private final Path temporary;
    private final RaftOptions options;
    private final ReplicaTables tables;
    private volatile @Nullable Endpoint address;
    private volatile boolean opened;

    /** The index of the snapshot that is being copied from the leader. */
    private volatile long arrivingIndex;

    VerifiedSnapshots(String path, RaftOptions options, ReplicaTables tables) {
        super(path, Path.of(path, DataLayout.UNFINISHED_SNAPSHOT).toString(), options);
        this.path = Path.of(path);
        this.temporary = Path.of(path, DataLayout.UNFINISHED_SNAPSHOT);
        this.options = options;
        this.tables = tables;
    }

    /**
     * The engine's first call is at startup, where it takes null for "no snapshot" and would go on without the state.
     * Later it treats null as an error.
     */
    @Override
    public @Nullable SnapshotReader open() {
        if (opened) {
            return guarded(super.open());
        }
        opened = true;
        try {
            Path newest = SnapshotFile.newest(path);
            // The engine's own listing ignores errors.
            SnapshotReader reader = directoryOf(getLastSnapshotIndex()).equals(newest) ? super.open() : null;
            if (newest != null && reader == null) {
                throw new IOException("the engine could not open " + newest);
            }
            return reader;
        } catch (IOException failed) {
            throw StartupCheck.unreadable(path, failed);
        }
    }

    @Override
    public void setServerAddr(Endpoint address) {
        super.setServerAddr(address);
        this.address = address;
    }

    /** Takes over a reader's reference. Closing the last reader of a replaced snapshot deletes it; see {@link #warn}. */
    private @Nullable SnapshotReader guarded(@Nullable SnapshotReader original) {
        if (original == null) {
            return null;
        }
        SnapshotReader reader = new LocalSnapshotReader(this, null, address, options, original.getPath()) {
            private @Nullable TableTransfer transfer;

            @Override
            public String generateURIForCopy() {
                if (!listFiles().contains(DataLayout.SNAPSHOT_TABLES)) {
                    return super.generateURIForCopy();
                }
                if (transfer == null) {
                    transfer = new TableTransfer(Path.of(getPath()), tables);
                }
                return transfer.uri(address);
            }

            @Override
            public void close() throws IOException {
                if (transfer != null) {
                    transfer.close();
                }
                try {
                    super.close();
                } catch (IllegalArgumentException | UncheckedIOException notDeleted) {
                    warn(notDeleted);
                }
            }
        };
        if (reader.init(null)) {
            return reader;
        }
        Utils.closeQuietly(reader);
        return null;
    }

    /**
     * The engine ignores a failure to move a copied snapshot into place. It would load the previous snapshot and treat
     * it as the new one. Without a reader, it fails the installation and the leader retries.
     */
    @Override
    public @Nullable SnapshotCopier startToCopyFrom(String uri, SnapshotCopierOptions copierOptions) {
        LocalSnapshotCopier copier = new LocalSnapshotCopier() {
            @Override
            public @Nullable SnapshotReader getReader() {
                SnapshotReader reader = super.getReader();
                if (reader != null && reader.load().getLastIncludedIndex() != arrivingIndex) {
                    Utils.closeQuietly(reader);
                    return null;
                }
                return reader;
            }
        };
        copier.setStorage(this);
        if (!copier.init(uri, copierOptions)) {
            return null;
        }
        copier.start();
        return copier;
    }

    /** Whether it is of the entries that it says. */
    static void verify(Path snapshot) throws IOException {
        try {
            SnapshotChecksum.verify(snapshot);
            if (!SnapshotTables.exist(snapshot.resolve(DataLayout.SNAPSHOT_STATE))
                    && metaTable(snapshot).listFiles().contains(DataLayout.SNAPSHOT_TABLES)) {
                throw new IOException("its file '" + DataLayout.SNAPSHOT_TABLES + "' is missing");
            }
        } catch (IOException damaged) {
            FileAccess.rethrowUnlessDamage(damaged);
            throw damaged("The snapshot in " + snapshot + " is damaged: " + damaged.getMessage() + ".", damaged);
        }
    }

    /** Whether its state is whole, which a member finds out when it restores it. */
    static void verifyState(Path snapshot) throws IOException {
        try {
            SnapshotFile.verify(snapshot.resolve(DataLayout.SNAPSHOT_STATE));
            SnapshotTables.verifyFile(snapshot.resolve(DataLayout.SNAPSHOT_STATE));
        } catch (IOException damaged) {
            FileAccess.rethrowUnlessDamage(damaged);
            throw damaged(
                    damaged instanceof NoSuchFileException
                            ? "The snapshot in " + snapshot
                                    + " has no state file. If it is from a backup, use 'raftify restore'."
                            : String.valueOf(damaged.getMessage()),
                    damaged);
        }
    }

    /** Reads every row of its tables. */
    static void verifyTables(Path snapshot) throws IOException {
        try {
            if (metaTable(snapshot).listFiles().contains(DataLayout.SNAPSHOT_TABLES)) {
                SnapshotTables.verify(snapshot.resolve(DataLayout.SNAPSHOT_STATE));
            }
        } catch (DamagedTablesException damaged) {
            throw damaged(String.valueOf(damaged.getMessage()), damaged);
        }
    }

    static LocalSnapshotMetaTable metaTable(Path snapshot) throws IOException {
        LocalSnapshotMetaTable table = new LocalSnapshotMetaTable(new RaftOptions());
        if (!table.loadFromFile(snapshot.resolve(DataLayout.SNAPSHOT_META).toString()) || !table.hasMeta()) {
            throw new IOException("the metadata of " + snapshot + " could not be read");
        }
        return table;
    }

    private static NodeStartException damaged(String what, IOException damaged) {
        return new NodeStartException(
                Reason.CORRUPT,
                what
                        + " It is not used. Start this member with an empty data directory only while every other member is"
                        + " up and none of them lags: its data then comes from them. With raftify.repair.automatic=true, it does that itself."
                        + " If no other member has the data, 'raftify dump' prints the intact rows.",
                damaged);
    }

    /** Where the newest one should be, if it is not there any more; null if it is, or if there was none. */
    @Nullable Path missing() {
        while (true) {
            long newest = getLastSnapshotIndex();
            Path expected = directoryOf(newest);
            if (newest == 0 || !Files.notExists(expected)) {
                return null;
            }
            if (newest == getLastSnapshotIndex()) {
                return expected;
            }
        }
    }

    private Path directoryOf(long index) {
        return path.resolve(DataLayout.SNAPSHOT_PREFIX + index);
    }

    /** For one that this member writes. Null would stop the member; without its directory, only the snapshot fails. */
    @Override
    public SnapshotWriter create() {
        createTemporary();
        return new Sealed(false);
    }

    /** For one that comes from a peer. */
    @Override
    public @Nullable SnapshotWriter create(boolean fromEmpty) {
        return createTemporary() ? new Sealed(true) : null;
    }

    private boolean createTemporary() {
        try {
            return super.create(true) != null;
        } catch (IllegalArgumentException | UncheckedIOException notDeleted) {
            warn(notDeleted);
            return false;
        }
    }

    /** The engine deletes through Commons IO, which throws some I/O errors unchecked. They would leave the engine stuck. */
    private void warn(RuntimeException notDeleted) {
        log.warn(
                "Could not delete an unused snapshot in {}: {}. The next start deletes it.",
                path,
                notDeleted.toString());
    }

    private final class Sealed extends LocalSnapshotWriter {

        private final boolean arriving;
        private boolean proven;
        private boolean tablesProven;
        private volatile boolean finished;

        Sealed(boolean arriving) {
            super(temporary.toString(), VerifiedSnapshots.this, options);
            this.arriving = arriving;
            this.proven = !arriving;
        }

        @Override
        public boolean saveMeta(SnapshotMeta meta) {
            if (arriving) {
                arrivingIndex = meta.getLastIncludedIndex();
            }
            return finished || super.saveMeta(meta);
        }

        /** Moves the snapshot into place, or discards it. The engine calls it again after {@link EngineStateMachine} did. */
        @Override
        public void close(boolean keepDataOnError) throws IOException {
            if (!finished) {
                finished = true;
                try {
                    super.close(keepDataOnError);
                } catch (IllegalArgumentException | UncheckedIOException notDeleted) {
                    if (isOk() && getLastSnapshotIndex() != getSnapshotIndex()) {
                        throw new IOException(notDeleted.getMessage(), notDeleted);
                    }
                    warn(notDeleted);
                }
            }
        }

        /**
         * The engine calls it after each file that it has copied, and on closing. Never returns false: on closing, the
         * engine would delete the snapshot, report success and compact the log.
         */
        @Override
        public boolean sync() throws IOException {
            if (!proven && listFiles().contains(DataLayout.SNAPSHOT_STATE)) {
                Path file = Path.of(getPath(), DataLayout.SNAPSHOT_STATE);
                DurableFiles.rewriteAndSync(file); // The engine has synced it, and ignored any failure.
                SnapshotFile.verify(file);
                proven = true;
            }
            if (proven && !tablesProven && listFiles().contains(DataLayout.SNAPSHOT_TABLES)) {
                checkTables();
                tablesProven = true;
            }
            if (!super.sync()) {
                throw new IOException("Could not write the snapshot metadata in " + temporary);
            }
            SnapshotChecksum.write(temporary);
            try {
                OwnerOnly.restrict(temporary);
            } catch (IOException | UncheckedIOException refused) {
                // Some mounts, such as SMB, have fixed permissions. Startup warns if the data directory is open to
                // others.
                log.debug("Could not restrict the permissions of {}", temporary, refused);
            }
            return true;
        }

        private void checkTables() throws IOException {
            if (arriving) {
                Path file = temporary.resolve(DataLayout.SNAPSHOT_TABLES);
                tables.checkRoomToLoad(Files.size(file));
                DurableFiles.rewriteAndSync(file);
                if (!SnapshotTables.verifyFile(temporary.resolve(DataLayout.SNAPSHOT_STATE))) {
                    throw new IOException("The received snapshot does not hold all rows of its tables");
                }
            } else if (getSnapshotIndex() == getLastSnapshotIndex()) {
                // The engine would keep the existing one and report success, and this one's delta would be merged.
                throw new IOException("A snapshot at index " + getSnapshotIndex() + " exists already");
            }
        }
    }
}
