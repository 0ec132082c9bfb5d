package io.raftify.storage.rocksdb;

import com.alipay.sofa.jraft.storage.LogStorage;
import io.raftify.internal.DataLayout;
import io.raftify.node.StorageStatus;
import io.raftify.storage.DamagedException;
import io.raftify.storage.DataDirectory;
import io.raftify.storage.DiskStore;
import io.raftify.storage.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Log and records in one RocksDB in {@code <data directory>/log}. Every operation that returns success is synced first. */
final class RocksDbMemberStore extends DiskStore {

    static final byte[] FIRST_INDEX = key("first-index");
    private static final byte[] IDENTITY = key("identity");
    private static final Duration DELETION_TIMEOUT = Duration.ofSeconds(10);

    private final DataDirectory directory;
    private final Database database;
    private final RocksDbLog log;

    private RocksDbMemberStore(DataDirectory directory, String diskId, Database database, RocksDbLog.Stored stored) {
        super(directory, diskId);
        this.directory = directory;
        this.database = database;
        this.log = new RocksDbLog(this, failure, stored);
    }

    /** Opens the store, and checks the whole log; see {@link DataDirectory#open}. */
    static RocksDbMemberStore open(Path dataDir, String clusterName, String nodeId) {
        return DataDirectory.open(dataDir, "rocksdb", clusterName, nodeId, directory -> {
            // Before any file is created, because it rejects a directory whose log was lost.
            byte[] drawn = Database.exists(directory.log()) ? null : directory.newIdentity();
            if (drawn != null) {
                Database.discardUnfinished(directory.log());
            }
            Database database = new Database(directory.log());
            RocksDbMemberStore store = null;
            try {
                if (database.get(IDENTITY) == null) {
                    byte[] identity = drawn != null ? drawn : directory.newIdentity();
                    database.write(batch -> {
                        batch.put(IDENTITY, identity);
                        batch.put(FIRST_INDEX, RocksDbLog.key(1));
                    });
                }
                String diskId = directory.identify(database.require(IDENTITY));
                store = new RocksDbMemberStore(directory, diskId, database, RocksDbLog.read(database));
                return store;
            } finally {
                if (store == null) {
                    database.close();
                }
            }
        });
    }

    /** A record's; entries begin with a smaller byte. */
    private static byte[] key(String name) {
        return ("\1" + name).getBytes(StandardCharsets.UTF_8);
    }

    boolean write(String what, Database.Change change) {
        return write(what, () -> database.write(change));
    }

    Optional<byte[]> get(String what, byte[] key) {
        return read(what, () -> Optional.ofNullable(database.get(key)));
    }

    @Override
    public LogStorage log() {
        return log;
    }

    @Override
    public byte @Nullable [] record(String name) {
        return get("reading the record '" + name + "'", key(name)).orElse(null);
    }

    @Override
    public boolean keep(String name, byte[] content) {
        return write("writing the record '" + name + "'", batch -> batch.put(key(name), content));
    }

    @Override
    public Purge beginPurge() {
        return this::purge;
    }

    private void purge() throws IOException {
        List<Path> old = new ArrayList<>();
        // The log's bounds shrink before its truncation is written.
        synchronized (log) {
            old.addAll(Database.dataFiles(directory.log()));
        }
        purgeStep(database::flush);
        Database.dataFiles(directory.log()).stream()
                .filter(file -> file.toString().endsWith(".sst"))
                .forEach(old::add);
        purgeStep(database::compact);
        long deadline = System.nanoTime() + DELETION_TIMEOUT.toNanos();
        for (Path file : old) {
            while (DurableFiles.exists(file)) {
                if (System.nanoTime() - deadline > 0) {
                    throw new IOException("RocksDB has not deleted " + file + ". Restart this member");
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
            }
        }
        DataDirectory.sync(directory.log());
    }

    private void purgeStep(Writing step) throws IOException {
        if (!write("erasing truncated entries", step)) {
            throw new IOException(failure.get());
        }
    }

    @Override
    public StorageStatus status() {
        return status("rocksdb", database.sizeBytes());
    }

    @Override
    protected boolean isOfFullDisk(Throwable met) {
        return Database.isFull(met);
    }

    @Override
    protected void prepareToWrite() throws IOException, DamagedException {
        database.makeWritable();
        directory.logIsOpen(DataLayout.ROCKSDB_LOCK);
    }

    @Override
    protected void closeFiles() {
        database.close();
    }
}
