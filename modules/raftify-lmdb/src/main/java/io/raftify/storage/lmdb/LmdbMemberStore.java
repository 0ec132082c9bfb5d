package io.raftify.storage.lmdb;

import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.storage.LogStorage;
import io.raftify.internal.DataLayout;
import io.raftify.node.StorageStatus;
import io.raftify.node.StorageType;
import io.raftify.storage.DataDirectory;
import io.raftify.storage.DiskStore;
import io.raftify.storage.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The log and the records in one LMDB file in {@code <data directory>/log}. */
final class LmdbMemberStore extends DiskStore {

    private final Path path;
    private final long initialMapSize;
    private final LmdbLog log;
    private volatile Environment environment;
    private volatile Header header;
    private boolean closed;

    private LmdbMemberStore(
            DataDirectory directory, String diskId, Environment environment, StoredLog stored, long mapSize) {
        super(directory, diskId);
        this.path = directory.log().resolve(DataLayout.LMDB_LOG);
        this.initialMapSize = mapSize;
        this.environment = environment;
        this.header = stored.header();
        this.log = new LmdbLog(this, failure, stored);
    }

    /** Opens the store. The whole file is checked before LMDB maps it; see also {@link DataDirectory#open}. */
    static LmdbMemberStore open(Path dataDir, String clusterName, String nodeId, long mapSize) {
        return DataDirectory.open(dataDir, StorageType.LMDB, clusterName, nodeId, directory -> {
            NativeLibrary.load(dataDir);
            Path path = directory.log().resolve(DataLayout.LMDB_LOG);
            if (Files.notExists(path)) {
                create(path, Header.ofNewLog(directory.newIdentity()), mapSize);
                DataDirectory.sync(directory.log());
            }
            StoredLog stored;
            try (DataFile file = new DataFile(path)) {
                stored = StoredLog.check(file, file.commits());
            }
            String diskId = directory.identify(stored.header().identity());
            rewriteTransactionId(path, stored.commit());
            directory.logIsOpen(DataLayout.LMDB_LOG);
            return new LmdbMemberStore(directory, diskId, new Environment(path, mapSize), stored, mapSize);
        });
    }

    /** Creates the file under a temporary name, so that an interrupted first start does not look like damage. */
    private static void create(Path path, Header header, long mapSize) throws IOException {
        NewLogFile file = new NewLogFile(path);
        file.write(header, mapSize, header.firstIndex() - 1, index -> null);
        file.moveIntoPlace();
    }

    /**
     * Makes the checked commit durable and the one that LMDB opens. Its meta page may hold a stale ID (see {@link StoredLog}),
     * or exist only in the page cache after a killed process or a failed sync.
     */
    private static void rewriteTransactionId(Path path, Meta commit) throws IOException {
        ByteBuffer id =
                ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder()).putLong(0, commit.transaction());
        long offset = (commit.transaction() % 2) * commit.pageSize() + Meta.TRANSACTION_AT;
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
            while (id.hasRemaining()) {
                channel.write(id, offset + id.position());
            }
            channel.force(false);
        }
    }

    boolean commit(String what, Environment.Change change) {
        return write(what, () -> environment.write(change));
    }

    /**
     * Deletes entries and moves the first index. LMDB reuses freed pages only after one more commit, so that commit follows
     * at once; otherwise the next append would grow the file, possibly on a disk that is short of space.
     */
    boolean truncate(String what, long firstIndex, Environment.Change deletion) {
        return commit(what, current -> current.withFirstIndex(firstIndex), deletion)
                && commit(what, current -> current, Environment.Change.NONE);
    }

    /** Applies the change, then writes the updated header, in one transaction. */
    private synchronized boolean commit(String what, UnaryOperator<Header> update, Environment.Change change) {
        Header updated = update.apply(header);
        boolean durable = commit(what, (database, transaction) -> {
            change.apply(database, transaction);
            database.put(transaction, Values.key(Header.INDEX), updated.encode());
        });
        if (durable) {
            header = updated;
        }
        return durable;
    }

    Optional<LogEntry> entry(long index) {
        return read("reading entry " + index, () -> {
            byte[] value = environment.get(index);
            return value == null ? Optional.empty() : Optional.of(Values.decode(index, value));
        });
    }

    long mapSize() {
        return environment.mapSize();
    }

    @Override
    public LogStorage log() {
        return log;
    }

    @Override
    public byte @Nullable [] record(String name) {
        byte[] content = header.records().get(name);
        return content == null ? null : content.clone();
    }

    @Override
    public boolean keep(String name, byte[] content) {
        return commit(
                "writing the record '" + name + "'",
                current -> current.withRecord(name, content),
                Environment.Change.NONE);
    }

    /** A commit of LMDB waits for the disk twice: for its pages, and then for its meta page. */
    @Override
    public void writeScratch() throws IOException {
        super.writeScratch();
        super.writeScratch();
    }

    @Override
    public Purge beginPurge() {
        return this::rewrite;
    }

    /**
     * Replaces the file by a new one with the same entries. Free pages keep their content, and so do the unused parts of other pages.
     * Writes wait meanwhile; they take the two monitors in this order.
     */
    private void rewrite() throws IOException {
        activate();
        synchronized (log) {
            synchronized (this) {
                if (closed || failure.isUp()) {
                    throw new IOException("its log is closed or has failed");
                }
                NewLogFile copy = new NewLogFile(path);
                try {
                    copy.write(header, initialMapSize, log.getLastLogIndex(), environment::get);
                    continueWith(copy);
                    log.rewritten();
                } finally {
                    copy.delete();
                }
            }
        }
    }

    /** Windows cannot replace a mapped file. If the move fails, the old file is opened again. */
    private void continueWith(NewLogFile copy) throws IOException {
        AtomicReference<@Nullable IOException> notMoved = new AtomicReference<>();
        boolean reopened = replace("replacing " + path, DataLayout.LMDB_LOG, () -> {
            environment.close();
            try {
                copy.moveIntoPlace();
            } catch (IOException failed) {
                notMoved.set(failed);
            }
            if (!DurableFiles.exists(path)) {
                throw new NoSuchFileException(path.toString());
            }
            environment = new Environment(path, initialMapSize);
        });
        IOException failed = reopened ? notMoved.get() : new IOException(failure.get());
        if (failed != null) {
            throw failed;
        }
    }

    @Override
    protected void prepareToWrite() throws IOException {
        new NewLogFile(path).delete(); // Of a purge that a crash interrupted.
    }

    @Override
    public StorageStatus status() {
        return status(StorageType.LMDB, environment.usedBytes());
    }

    @Override
    public long reusableBytes() {
        return environment.reusableBytes();
    }

    @Override
    protected boolean isOfFullDisk(Throwable met) {
        return environment.isDiskFull(met);
    }

    @Override
    protected synchronized void closeFiles() {
        closed = true;
        environment.close();
    }
}
