package io.raftify.storage.table;

import io.raftify.storage.table.SortedBlocks.CachedBlock;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The verified blocks of one {@link Generation} that lookups have needed repeatedly. All tables of a member share it.
 *
 * <p>An outdated block still matches its checksum, so a block is valid only for the transaction that was the last one before it was read.
 * Each transaction therefore empties the cache. Thread-safe, and finding a block takes no lock.
 */
final class BlockCache {

    private static final long MAX_BYTES =
            Math.min(16 << 20, Runtime.getRuntime().maxMemory() / 64);

    /** A block that is larger than this part of the cache would evict too many others. */
    private static final int LARGEST_SHARE = 16;

    /** The objects around one block. */
    private static final int HEAP_OVERHEAD = 256;

    /** About as many as the largest cache has blocks. */
    private static final int RECENT_READS = 4_096;

    /** More than the lookups of one key in one command, which say nothing about later ones. */
    private static final int REUSES_TO_ADD = 3;

    /** Replacing a block costs more than reading one, and gains nothing if all are equally popular. A full cache takes one in so many. */
    private static final int CANDIDATES_PER_REPLACEMENT = 16;

    private static final long CLOSED = Long.MAX_VALUE;

    private final long maxBytes;
    private final int blockBytes;
    private final Source file;
    private final AtomicReference<Version> current = new AtomicReference<>(new Version(0));

    /**
     * The checksums of blocks that were read lately. One read adds no block, so neither a scan nor random reads of a large table
     * evict the blocks in use. Threads may overwrite each other here, which only delays that.
     */
    private final int[] recentReads = new int[RECENT_READS];

    /** Reads and verifies the block that covers a key. The result may be in the buffer. */
    @FunctionalInterface
    interface Source {
        Block covering(byte[] key, byte[] buffer) throws IOException;
    }

    /** @param blockBytes the size of an ordinary block */
    BlockCache(Source file, int blockBytes) {
        this(file, blockBytes, MAX_BYTES);
    }

    BlockCache(Source file, int blockBytes, long maxBytes) {
        this.file = file;
        this.blockBytes = blockBytes;
        this.maxBytes = maxBytes;
    }

    /** @param sequence of the file's last transaction, as it was before this call */
    Block covering(byte[] key, long sequence) throws IOException {
        return lookUp(key, sequence, Block::owned);
    }

    /** The value of a row. Unlike {@link #covering}, it needs no array for a block that is not worth caching. */
    byte @Nullable [] get(byte[] key, long sequence) throws IOException {
        return lookUp(key, sequence, block -> block.get(key));
    }

    /** @param use must not let the block escape, unless it is {@linkplain Block#owned owned} */
    private <T extends @Nullable Object> T lookUp(byte[] key, long sequence, Function<Block, T> use)
            throws IOException {
        Version version = latest();
        if (version.sequence < sequence) {
            current.updateAndGet(known -> known.sequence < sequence ? new Version(sequence) : known);
            version = latest();
        }
        if (version.sequence != sequence) {
            return use.apply(file.covering(key, Block.NO_BUFFER));
        }
        Block cached = version.find(key);
        if (cached != null) {
            return use.apply(cached);
        }
        Reader reader = version.takeReader();
        T result = use.apply(reader.read(key, version));
        // After a failure, the reader is dropped, because its buffer may no longer hold its last block.
        version.idleReader.set(reader);
        return result;
    }

    private Version latest() {
        return Objects.requireNonNull(current.get());
    }

    private boolean isReadAgain(Block block) {
        int slot = Math.floorMod(block.checksum(), RECENT_READS);
        boolean again = recentReads[slot] == block.checksum();
        recentReads[slot] = block.checksum();
        return again;
    }

    /** Releases the blocks. Later lookups read the file. */
    void close() {
        current.set(new Version(CLOSED));
    }

    /** Reads the blocks that are not cached. Only the thread that has {@linkplain Version#takeReader taken} it may use it. */
    private final class Reader {

        private final byte[] buffer = new byte[blockBytes];

        /**
         * The block that was read last, whatever its size. A command often looks a key up twice, and the block of a large row covers all
         * absent keys around that row.
         */
        private WeakReference<@Nullable Block> last;

        private int reuses;

        Reader(WeakReference<@Nullable Block> last) {
            this.last = last;
        }

        Block read(byte[] key, Version version) throws IOException {
            Block block = last.get();
            boolean inDemand;
            if (block != null && block.covers(key)) {
                inDemand = ++reuses >= REUSES_TO_ADD;
            } else {
                block = file.covering(key, buffer);
                last = new WeakReference<>(block);
                reuses = 0;
                if (!block.isBorrowed()) {
                    version.lastOwned = last;
                }
                inDemand = isReadAgain(block);
            }
            if (inDemand && block.length() <= maxBytes / LARGEST_SHARE && version.admits()) {
                version.add(new CachedBlock(block.owned().indexed()));
            }
            return block;
        }
    }

    private static long bytesOf(CachedBlock entry) {
        return HEAP_OVERHEAD + entry.block.heapBytes() + entry.high.length;
    }

    /** The blocks that were read after one transaction. */
    private final class Version {

        final long sequence;

        final AtomicReference<@Nullable Reader> idleReader = new AtomicReference<>();

        /** The last block that did not fit a buffer. Threads that find no idle reader share it, because it can be very large. */
        volatile WeakReference<@Nullable Block> lastOwned = new WeakReference<>(null);

        private final SortedBlocks blocks = new SortedBlocks();

        /** Guarded by this, like {@link #bytes}. */
        private final Queue<CachedBlock> evictionOrder = new ArrayDeque<>();

        private long bytes;
        private volatile boolean full;

        /** Threads may lose an update, which only delays a replacement. */
        private int candidates;

        Version(long sequence) {
            this.sequence = sequence;
        }

        Reader takeReader() {
            Reader idle = idleReader.getAndSet(null);
            return idle != null ? idle : new Reader(lastOwned);
        }

        @Nullable Block find(byte[] key) {
            CachedBlock found = blocks.covering(key);
            if (found == null) {
                return null;
            }
            if (!found.used) {
                found.used = true;
            }
            return found.block;
        }

        boolean admits() {
            return !full || ++candidates % CANDIDATES_PER_REPLACEMENT == 0;
        }

        synchronized void add(CachedBlock added) {
            if (!blocks.add(added)) {
                return;
            }
            evictionOrder.add(added);
            bytes += bytesOf(added);
            // Limited, because readers may mark entries as fast as this passes them.
            int reprieves = evictionOrder.size();
            while (bytes > maxBytes) {
                full = true;
                CachedBlock oldest = evictionOrder.remove();
                if (oldest.used && reprieves-- > 0) {
                    oldest.used = false;
                    evictionOrder.add(oldest);
                } else {
                    blocks.remove(oldest);
                    bytes -= bytesOf(oldest);
                }
            }
        }
    }
}
