package io.raftify.storage.rocksdb;

import io.raftify.internal.DataLayout;
import io.raftify.storage.DamagedException;
import io.raftify.storage.DurableFiles;
import io.raftify.storage.ExtractionDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * RocksDB, opened as a log needs it. Thread-safe. Whoever used it after it was closed would crash the process, so every use
 * holds a lock that closing takes alone.
 */
final class Database implements AutoCloseable {

    /** What is written since the last flush is in memory, and in a file that is set aside at its full size. */
    private static final long WRITE_BUFFER_BYTES = 16L << 20;

    private final ReentrantReadWriteLock closing = new ReentrantReadWriteLock();
    private final Options options;

    /** Kept where a test can look, since nothing but a loss of power would show one that does not sync. */
    final WriteOptions synced;

    private final Path directory;
    private RocksDB rocks;
    private volatile boolean writable;
    private boolean closed;

    /** Something that is written as a whole. */
    interface Change {
        void in(WriteBatch batch) throws RocksDBException;
    }

    /** Something that uses RocksDB. */
    interface Use<T> {
        T of(RocksDB rocks) throws RocksDBException, DamagedException;
    }

    /** Opens an existing database read-only until {@link #makeWritable}, because opening it for writing changes its files. */
    Database(Path directory) throws IOException, DamagedException {
        loadLibrary();
        this.directory = directory;
        this.writable = !exists(directory);
        if (!writable && !DurableFiles.exists(directory.resolve(DataLayout.ROCKSDB_CURRENT))) {
            throw new DamagedException("its file CURRENT is missing");
        }
        this.options = options();
        this.synced = new WriteOptions().setSync(true);
        try {
            this.rocks = writable
                    ? RocksDB.open(options, directory.toString())
                    : RocksDB.openReadOnly(options.setCreateIfMissing(false), directory.toString());
        } catch (RocksDBException e) {
            options.close();
            synced.close();
            throw translated(e);
        }
    }

    /** Whether there is a write-ahead log or a table, without which nothing can be stored. */
    static boolean exists(Path directory) throws IOException {
        return DurableFiles.exists(directory) && !dataFiles(directory).isEmpty();
    }

    /** The write-ahead logs and tables. No other file holds values. */
    static List<Path> dataFiles(Path directory) throws IOException {
        return DurableFiles.list(directory).stream()
                .filter(file -> DataLayout.ROCKSDB_DATA_FILE
                        .matcher(String.valueOf(file.getFileName()))
                        .matches())
                .toList();
    }

    /** Removes what an interrupted creation left, which RocksDB would reject as a database without a write-ahead log. */
    static void discardUnfinished(Path directory) throws IOException {
        for (Path file : DurableFiles.list(directory)) {
            if (String.valueOf(file.getFileName())
                    .matches(DataLayout.ROCKSDB_CURRENT + "|" + DataLayout.ROCKSDB_MANIFEST_PREFIX + "\\d+")) {
                Files.delete(file);
            }
        }
    }

    /** Reopens the database for writing, which also makes the recovered write-ahead log durable. Idempotent. */
    void makeWritable() throws IOException, DamagedException {
        if (writable) {
            return;
        }
        closing.writeLock().lock();
        try {
            if (!writable && rocks.isOwningHandle()) {
                long checked = rocks.getLatestSequenceNumber();
                // First: when a read-only instance closes, it deletes the table files that it does not know.
                rocks.close();
                rocks = RocksDB.open(options, directory.toString());
                writable = true;
                if (rocks.getLatestSequenceNumber() != checked) {
                    throw new IOException("RocksDB recovered different data when it was reopened for writing");
                }
            }
        } catch (RocksDBException e) {
            throw translated(e);
        } finally {
            closing.writeLock().unlock();
        }
    }

    /** RocksDB itself would leave 16 MB in the temporary directory whenever a process is killed. */
    static synchronized void loadLibrary() throws IOException {
        Path extracted = Path.of(System.getProperty("java.io.tmpdir"));
        try (ExtractionDirectory directory = ExtractionDirectory.createIn(extracted)) {
            NativeLibraryLoader.getInstance().loadLibrary(directory.path().toString());
        } catch (LinkageError | RuntimeException e) {
            throw new IllegalStateException(
                    "RocksDB's native library could not be loaded from " + extracted + ", where it is extracted to ("
                            + e + "). Let -Djava.io.tmpdir name a directory that is not mounted noexec."
                            + " On Alpine Linux, also install libstdc++ (apk add libstdc++).",
                    e);
        }
    }

    static Options options() {
        Properties withoutSetter = new Properties();
        // Else a log whose newest files were deleted opens as a shorter one.
        withoutSetter.setProperty("track_and_verify_wals", "true");
        try (DBOptions general = DBOptions.getDBOptionsFromProps(withoutSetter);
                ColumnFamilyOptions columns = new ColumnFamilyOptions()) {
            return new Options(general, columns)
                    .setCreateIfMissing(true)
                    // The default forgets what comes after damage, as if it had never been acknowledged.
                    .setWalRecoveryMode(WALRecoveryMode.TolerateCorruptedTailRecords)
                    .setWriteBufferSize(WRITE_BUFFER_BYTES)
                    .setMaxWriteBufferNumber(4)
                    // Truncated entries free their space with the next flush, and not with the fourth.
                    .setLevel0FileNumCompactionTrigger(1)
                    .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                    .setKeepLogFileNum(2);
        }
    }

    <T> T use(Use<T> use) throws IOException, DamagedException {
        closing.readLock().lock();
        try {
            if (closed || !rocks.isOwningHandle()) {
                throw new IllegalStateException("RocksDB is closed");
            }
            return use.of(rocks);
        } catch (RocksDBException e) {
            throw translated(e);
        } finally {
            closing.readLock().unlock();
        }
    }

    byte @Nullable [] get(byte[] key) throws IOException, DamagedException {
        return use(rocks -> rocks.get(key));
    }

    byte[] require(byte[] key) throws IOException, DamagedException {
        byte[] value = get(key);
        if (value == null) {
            throw new DamagedException(
                    "the record '" + new String(key, StandardCharsets.UTF_8).strip() + "' is missing");
        }
        return value;
    }

    /** Returns when all of it is on stable storage. */
    void write(Change change) throws IOException, DamagedException {
        makeWritable();
        use(rocks -> {
            try (WriteBatch batch = new WriteBatch()) {
                change.in(batch);
                rocks.write(synced, batch);
                if (batch.hasDeleteRange()) {
                    // Frees the space, also if nothing more is written.
                    try (FlushOptions soon =
                            new FlushOptions().setWaitForFlush(false).setAllowWriteStall(true)) {
                        rocks.flush(soon);
                    }
                }
            }
            return true;
        });
    }

    /** Starts a new write-ahead log, and moves the content of the old ones to tables. */
    void flush() throws IOException, DamagedException {
        // Without a change since the last flush, the write-ahead log would stay.
        write(batch -> batch.delete(RocksDbLog.key(0)));
        use(rocks -> {
            try (FlushOptions flush = new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true)) {
                rocks.flush(flush);
            }
            return true;
        });
    }

    /** Writes every table again, without what was deleted. RocksDB deletes the old files in the background. */
    void compact() throws IOException, DamagedException {
        use(rocks -> {
            try (CompactRangeOptions everything = new CompactRangeOptions()
                    .setAllowWriteStall(true)
                    .setBottommostLevelCompaction(BottommostLevelCompaction.kForce)) {
                rocks.compactRange(rocks.getDefaultColumnFamily(), null, null, everything);
            }
            return true;
        });
    }

    /** 0 after closing. */
    long sizeBytes() {
        try {
            return use(rocks -> rocks.getLongProperty("rocksdb.total-sst-files-size")
                    + rocks.getLongProperty("rocksdb.cur-size-all-mem-tables"));
        } catch (IOException | DamagedException | IllegalStateException closed) {
            return 0;
        }
    }

    static IOException translated(RocksDBException e) throws DamagedException {
        if (e.getStatus() != null && e.getStatus().getCode() == Status.Code.Corruption) {
            throw new DamagedException(String.valueOf(e.getMessage()));
        }
        return new IOException(e.getMessage(), e);
    }

    static boolean isFull(Throwable met) {
        return met.getCause() instanceof RocksDBException e
                && e.getStatus() != null
                && e.getStatus().getSubCode() == Status.SubCode.NoSpace;
    }

    /** Waits for what uses it. */
    @Override
    public void close() {
        closing.writeLock().lock();
        try {
            if (!closed) {
                closed = true;
                rocks.close();
                synced.close();
                options.close();
            }
        } finally {
            closing.writeLock().unlock();
        }
    }
}
