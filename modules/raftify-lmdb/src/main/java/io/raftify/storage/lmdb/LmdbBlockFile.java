package io.raftify.storage.lmdb;

import io.raftify.node.NodeStartException;
import io.raftify.storage.DamagedException;
import io.raftify.storage.table.BlockFile;
import io.raftify.storage.table.DamagedTablesException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.Env;
import org.lmdbjava.EnvFlags;
import org.lmdbjava.EnvInfo;
import org.lmdbjava.GetOp;
import org.lmdbjava.LmdbException;
import org.lmdbjava.LmdbNativeException;
import org.lmdbjava.Stat;
import org.lmdbjava.Txn;

/**
 * Blocks in an LMDB file, each on overflow pages of its own.
 *
 * <p>Reads share a few read transactions, so a read is one native call. The writer renews them after each commit. No reader is thus
 * older than the last commit while a write transaction runs, which is the condition of {@code MDB_NOLOCK}. Growing and closing the map
 * lock out all readers.
 */
final class LmdbBlockFile implements BlockFile {

    private static final long MIB = 1L << 20;
    private static final long MIN_GROWTH = 16 * MIB;
    private static final long MAX_GROWTH = 4_096 * MIB;
    private static final long MAX_ALLOCATED_GROWTH = 256 * MIB;
    private static final int META_PAGES = 2;
    private static final int OWNER_ONLY = 0600;
    private static final int READERS = Math.min(64, 2 * Runtime.getRuntime().availableProcessors());

    private final Path file;
    private final boolean synced;
    private final Platform platform;
    private final Env<NativeBytes> env;
    private final Dbi<NativeBytes> database;
    private final int pageSize;
    private final List<Reader> readers = new ArrayList<>();
    private final NativeBytes key = new NativeBytes();
    private final NativeBytes value = new NativeBytes();

    /** Where the file is mapped, as derived from the first block read; 0 before that. */
    private volatile long mapAddress;

    private volatile Space space = Space.NONE;
    private volatile @Nullable IOException writeFailure;
    private boolean closed;

    static LmdbBlockFile open(Path file, boolean synced) throws IOException {
        return open(file, synced, Platform.CURRENT);
    }

    static LmdbBlockFile open(Path file, boolean synced, Platform platform) throws IOException {
        List<EnvFlags> flags = new ArrayList<>(Environment.FLAGS);
        flags.add(EnvFlags.MDB_NOLOCK);
        flags.add(EnvFlags.MDB_NORDAHEAD);
        if (!synced) {
            flags.add(EnvFlags.MDB_NOSYNC);
        }
        long mapSize = initialMapSize(file, platform);
        Env<NativeBytes> env = null;
        try {
            NativeLibrary.load();
            env = Env.builder(NativeBytes.PROXY)
                    .mapSize(mapSize)
                    .filePermissions(OWNER_ONLY)
                    .flags(flags.toArray(EnvFlags[]::new))
                    .open(file);
            return new LmdbBlockFile(file, env, synced, platform);
        } catch (LmdbException | NodeStartException failed) {
            if (env != null) {
                env.close();
            }
            throw platform.isOutOfMemory(failed)
                    ? Platform.outOfAddressSpace(file, mapSize, "", failed)
                    : new IOException("LMDB could not open " + file + ": " + failed.getMessage(), failed);
        }
    }

    private LmdbBlockFile(Path file, Env<NativeBytes> env, boolean synced, Platform platform) {
        this.file = file;
        this.synced = synced;
        this.platform = platform;
        this.env = env;
        this.database = env.dbiBuilder().unnamed().defaultComparator().open();
        this.pageSize = env.stat().pageSize;
        for (int i = 0; i < READERS; i++) {
            readers.add(new Reader());
        }
        readers.forEach(Reader::renew);
        measure();
    }

    /** Follows the pages in use, because the length of the file can be that of the previous map. */
    private static long initialMapSize(Path file, Platform platform) throws IOException {
        long length = Files.size(file);
        if (length == 0) {
            return MIN_GROWTH;
        }
        try (DataFile data = new DataFile(file)) {
            Meta meta = data.commits().latest();
            long size = larger((meta.lastPage() + 1) * meta.pageSize(), platform);
            // A member must be able to start on a full disk.
            return platform.allocatesMap() ? Math.min(size, length) : size;
        } catch (DamagedException found) {
            throw new DamagedTablesException(file, String.valueOf(found.getMessage()));
        }
    }

    private static long larger(long size, Platform platform) {
        long maxGrowth = platform.allocatesMap() ? MAX_ALLOCATED_GROWTH : MAX_GROWTH;
        return (size + Math.min(Math.max(size, MIN_GROWTH), maxGrowth)) / MIB * MIB;
    }

    synchronized long mapSize() {
        return env.info().mapSize;
    }

    @Override
    public Space space() {
        return space;
    }

    /** Pages may be half full, and free pages may be too scattered for large blocks. */
    @Override
    public long writableBytes() {
        return platform.usableSpace(file) / 8;
    }

    private void measure() {
        Stat stat = env.stat();
        EnvInfo info = env.info();
        long size = platform.allocatesMap() ? info.mapSize : (info.lastPageNumber + 1) * pageSize;
        long used = (META_PAGES + stat.branchPages + stat.leafPages + stat.overflowPages) * pageSize;
        space = new Space(size, size - used);
    }

    @Override
    public int blockBytes() {
        return pageSize - Page.HEADER_BYTES;
    }

    @Override
    public Map.@Nullable Entry<byte[], byte[]> ceiling(byte[] from) throws IOException {
        return freeReader().ceiling(from, NativeBytes::toArray);
    }

    @Override
    public Map.@Nullable Entry<byte[], ByteBuffer> ceiling(byte[] from, byte[] buffer) throws IOException {
        return freeReader().ceiling(from, block -> block.copyTo(buffer));
    }

    private Reader freeReader() {
        for (Reader reader : readers) {
            if (!reader.lock.isLocked()) {
                return reader;
            }
        }
        return readers.get(ThreadLocalRandom.current().nextInt(READERS));
    }

    /** LMDB trusts a value's length when it is read, and its page header when it is freed. */
    private NativeBytes checked(NativeBytes block) throws DamagedTablesException {
        long page = block.address() - Page.HEADER_BYTES;
        MemorySegment header = block.pageHeader();
        long map = page - header.get(ValueLayout.JAVA_LONG_UNALIGNED, 0) * pageSize;
        if (mapAddress == 0) {
            mapAddress = map;
        }
        if (map != mapAddress
                || header.get(ValueLayout.JAVA_SHORT_UNALIGNED, Page.FLAGS_AT) != Page.OVERFLOW
                || header.get(ValueLayout.JAVA_INT_UNALIGNED, DataFile.OVERFLOW_COUNT_AT)
                        != Page.overflowPages(block.size(), pageSize)) {
            throw new DamagedTablesException(file, "an LMDB page has an invalid header");
        }
        return block;
    }

    @Override
    public synchronized void write(List<byte[]> removed, SortedMap<byte[], byte[]> added) throws IOException {
        if (closed || writeFailure != null) {
            throw new IOException(file + (closed ? " is closed" : " failed earlier: " + writeFailure), writeFailure);
        }
        try {
            while (!tryCommit(removed, added)) {
                grow();
            }
            readers.forEach(Reader::renew);
            measure();
        } catch (LmdbException failed) {
            if (platform.isDiskFull(failed, file)) {
                throw new NoSpaceException("The disk of " + file + " is full. Free or add space.", failed);
            }
            throw failWrites(failed, mapSize());
        }
        if (synced) {
            try {
                platform.completeSync(file);
            } catch (IOException failed) {
                writeFailure = failed;
                throw failed;
            }
        }
    }

    private void grow() throws IOException {
        long size = mapSize();
        long larger = larger(size, platform);
        if (platform.allocatesMap() && platform.usableSpace(file) < larger - size) {
            throw new NoSpaceException(
                    "The disk of " + file + " is full. Free or add space.",
                    new IOException("The file cannot grow by " + (larger - size) + " bytes"));
        }
        readers.forEach(reader -> reader.lock.lock());
        try {
            readers.forEach(Reader::release);
            env.setMapSize(larger);
            mapAddress = 0;
            readers.forEach(Reader::renew);
        } catch (LmdbException failed) {
            // The old map is gone too, so the readers stay closed, and not even a full disk allows a retry.
            throw failWrites(failed, larger);
        } finally {
            readers.forEach(reader -> reader.lock.unlock());
        }
    }

    private IOException failWrites(LmdbException failed, long mapSize) {
        IOException failure = platform.isOutOfMemory(failed)
                ? Platform.outOfAddressSpace(file, mapSize, "", failed)
                : translate(failed);
        writeFailure = failure;
        return failure;
    }

    private boolean tryCommit(List<byte[]> removed, SortedMap<byte[], byte[]> added) throws DamagedTablesException {
        try (Txn<NativeBytes> transaction = env.txnWrite()) {
            for (byte[] old : removed) {
                key.set(old);
                if (added.containsKey(old)
                        ? database.get(transaction, key) == null
                        : !database.delete(transaction, key)) {
                    throw new DamagedTablesException(file, "a block is misplaced");
                }
            }
            added.forEach((at, block) -> database.put(transaction, key.set(at), value.set(block)));
            transaction.commit();
            return true;
        } catch (Env.MapFullException full) {
            return false;
        }
    }

    private IOException translate(LmdbException failed) {
        return failed instanceof LmdbNativeException.PageCorruptedException
                        || failed instanceof LmdbNativeException.PageNotFoundException
                ? new DamagedTablesException(file, String.valueOf(failed.getMessage()))
                : new IOException("LMDB failed on " + file + ": " + failed.getMessage(), failed);
    }

    @Override
    public synchronized void close() {
        closed = true;
        readers.forEach(reader -> reader.lock.lock());
        try {
            readers.forEach(Reader::release);
            env.close();
        } finally {
            readers.forEach(reader -> reader.lock.unlock());
        }
    }

    private final class Reader {

        private final ReentrantLock lock = new ReentrantLock();
        private final NativeBytes sought = new NativeBytes();
        private @Nullable Txn<NativeBytes> transaction;
        private @Nullable Cursor<NativeBytes> cursor;

        <V> Map.@Nullable Entry<byte[], V> ceiling(byte[] from, Function<NativeBytes, V> copy) throws IOException {
            lock.lock();
            try {
                if (cursor == null) {
                    throw new IOException(file + " is closed", writeFailure);
                }
                if (!cursor.get(sought.set(from), GetOp.MDB_SET_RANGE)) {
                    return null;
                }
                if (cursor.key().size() > Page.MAX_KEY_BYTES) {
                    throw new DamagedTablesException(file, "an LMDB page has an invalid key");
                }
                return Map.entry(cursor.key().toArray(), copy.apply(checked(cursor.val())));
            } catch (LmdbException failed) {
                throw translate(failed);
            } finally {
                lock.unlock();
            }
        }

        void renew() {
            lock.lock();
            try {
                release();
                transaction = env.txnRead();
                cursor = database.openCursor(transaction);
            } finally {
                lock.unlock();
            }
        }

        void release() {
            if (cursor != null) {
                cursor.close();
                cursor = null;
            }
            if (transaction != null) {
                transaction.close();
                transaction = null;
            }
        }
    }
}
