package io.raftify.storage.lmdb;

import io.raftify.internal.DataLayout;
import io.raftify.storage.OwnerOnly;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.ByteArrayProxy;
import org.lmdbjava.Dbi;
import org.lmdbjava.Env;
import org.lmdbjava.EnvFlags;
import org.lmdbjava.LmdbNativeException;
import org.lmdbjava.Stat;
import org.lmdbjava.Txn;

/**
 * An open LMDB environment with one database and a map that grows on demand. Thread-safe.
 *
 * <p>Resizing or closing unmaps the memory that a reader uses, and LMDB does not prevent it. Readers therefore share
 * {@code mapping}, and those two operations hold it exclusively. Writers are serialized by the monitor.
 */
final class Environment implements AutoCloseable {

    /**
     * Excludes {@code MDB_NOSYNC} and {@code MDB_NOMETASYNC}, which can lose an acknowledged commit, and {@code MDB_WRITEMAP},
     * which crashes the process on a full disk.
     */
    static final Set<EnvFlags> FLAGS = Set.of(EnvFlags.MDB_NOSUBDIR, EnvFlags.MDB_NOTLS);

    private static final long MIB = 1L << 20;
    private static final long MAX_GROWTH = 1L << 30;
    private static final int OWNER_ONLY = 0600;

    /** Enough for about 1,000 concurrent readers. */
    private static final int LOCK_FILE_BYTES = 64 << 10;

    private static final String SMALLER_MAP = " or, if the file is much smaller, lower raftify.storage.lmdb.map-size";

    private final ReentrantReadWriteLock mapping = new ReentrantReadWriteLock();
    private final Path file;
    private final Platform platform;
    private final Env<byte[]> env;
    private final Dbi<byte[]> database;
    private boolean mapped = true;
    private volatile @Nullable Throwable writeFailure;
    private volatile long usedBytes;
    private volatile long reusableBytes;

    /** The body of a write transaction. It runs again after the map has grown, so it must have no other effect. */
    interface Change {
        Change NONE = (database, transaction) -> {};

        void apply(Dbi<byte[]> database, Txn<byte[]> transaction);
    }

    Environment(Path file, long mapSize) throws IOException {
        this(file, mapSize, Platform.CURRENT);
    }

    Environment(Path file, long mapSize, Platform platform) throws IOException {
        NativeLibrary.load();
        allocateLockFile(file);
        this.file = file;
        this.platform = platform;
        try {
            // The byte array proxy is the only one that needs no JVM flags.
            this.env = Env.builder(ByteArrayProxy.PROXY_BA)
                    .mapSize(Math.max(1, mapSize / MIB) * MIB)
                    .filePermissions(OWNER_ONLY)
                    .flags(FLAGS.toArray(EnvFlags[]::new))
                    .open(file);
        } catch (LmdbNativeException e) {
            if (platform.isOutOfMemory(e)) {
                throw Platform.outOfAddressSpace(file, mapSize, SMALLER_MAP, e);
            }
            throw new IOException(e.getMessage(), e);
        }
        try {
            this.database = env.dbiBuilder().unnamed().defaultComparator().open();
            measure();
        } catch (RuntimeException e) {
            env.close();
            throw e;
        }
    }

    static Path lockFile(Path file) {
        return file.resolveSibling(file.getFileName() + DataLayout.LMDB_LOCK_SUFFIX);
    }

    /** LMDB would map a sparse file, and the first write to one of its pages on a full disk would crash the process. */
    private static void allocateLockFile(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(
                lockFile(file), Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND), OwnerOnly.file(file))) {
            ByteBuffer zeros = ByteBuffer.allocate((int) Math.max(0, LOCK_FILE_BYTES - channel.size()));
            while (zeros.hasRemaining()) {
                channel.write(zeros);
            }
        }
    }

    byte @Nullable [] get(long index) {
        mapping.readLock().lock();
        try {
            requireMapped();
            try (Txn<byte[]> transaction = env.txnRead()) {
                return database.get(transaction, Values.key(index));
            }
        } finally {
            mapping.readLock().unlock();
        }
    }

    /**
     * Commits one transaction and returns when it is synced. After a failure every write fails: the kernel marks pages
     * that failed to sync as clean, so a later sync could succeed without them.
     */
    synchronized void write(Change change) {
        requireMapped();
        if (writeFailure != null) {
            throw new IllegalStateException("An earlier write failed: " + writeFailure, writeFailure);
        }
        try {
            while (!tryCommit(change)) {
                grow();
            }
            platform.completeSync(file);
            measure();
        } catch (IOException e) {
            writeFailure = e;
            throw new UncheckedIOException(e);
        } catch (RuntimeException | Error e) {
            writeFailure = e;
            throw e;
        }
    }

    private boolean tryCommit(Change change) throws IOException {
        try (Txn<byte[]> transaction = env.txnWrite()) {
            change.apply(database, transaction);
            transaction.commit();
            return true;
        } catch (Env.MapFullException full) {
            // LMDB allocates all pages before it syncs any, so a retry never repeats a sync.
            return false;
        } catch (LmdbNativeException e) {
            if (platform.isOutOfMemory(e)) {
                throw Platform.outOfAddressSpace(file, mapSize(), SMALLER_MAP, e);
            }
            throw e;
        }
    }

    private void grow() throws IOException {
        long size = mapSize();
        long larger = size + Math.min(size, MAX_GROWTH);
        mapping.writeLock().lock();
        try {
            env.setMapSize(larger);
        } catch (LmdbNativeException e) {
            // LMDB releases the old map before it creates the new one.
            mapped = false;
            if (platform.isOutOfMemory(e)) {
                IOException failure = Platform.outOfAddressSpace(file, larger, "", e);
                writeFailure = failure; // A reader may report it before the writer does.
                throw failure;
            }
            throw e;
        } finally {
            mapping.writeLock().unlock();
        }
    }

    private void measure() {
        Stat stat = env.stat();
        long used = (stat.branchPages + stat.leafPages + stat.overflowPages) * stat.pageSize;
        usedBytes = used;
        reusableBytes = (env.info().lastPageNumber - 1) * stat.pageSize - used;
    }

    synchronized long mapSize() {
        requireMapped();
        return env.info().mapSize;
    }

    long usedBytes() {
        return usedBytes;
    }

    /** Approximately the size of the free pages. LMDB reuses them and never shrinks its file. */
    long reusableBytes() {
        return reusableBytes;
    }

    boolean isDiskFull(Throwable failure) {
        return platform.isDiskFull(failure, file);
    }

    private void requireMapped() {
        if (!mapped) {
            throw new IllegalStateException("The LMDB environment is closed", writeFailure);
        }
    }

    /** Waits for the transactions in progress. Idempotent. */
    @Override
    public synchronized void close() {
        mapping.writeLock().lock();
        try {
            mapped = false;
            env.close();
        } finally {
            mapping.writeLock().unlock();
        }
    }
}
