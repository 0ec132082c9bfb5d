package io.raftify.storage.table;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A fixed version of a {@link Generation} that keeps changing, for one pass or for reads in any order.
 *
 * <p>A long LMDB read transaction would grow the file permanently by every page written meanwhile. Instead, the writer copies the
 * blocks that the reader still needs to a scratch file, each at most once. If that fails, only the reader fails.
 */
final class PinnedView implements AutoCloseable {

    private final Generation generation;
    private final TableDirectory directory;
    private final Path scratchPath;

    private @Nullable FileHeader version;
    private volatile @Nullable BlockFile scratch;
    private volatile @Nullable IOException failure;
    private volatile byte[] position = Keys.MIN;

    private volatile Predicate<Block> wanted = block -> !Keys.isBelow(block.high(), position);

    /** The version, once a reader has waited for it. */
    private volatile @Nullable FileHeader reading;

    /** Of the blocks that the pass has read. */
    private long sum;

    PinnedView(Generation generation, TableDirectory directory) {
        this.generation = generation;
        this.directory = directory;
        this.scratchPath = directory.temporaryFile();
    }

    /** Called before a transaction removes blocks. The first call fixes the version, which is returned. */
    synchronized FileHeader preserve(FileHeader current, List<Block> removed) {
        FileHeader fixed = version == null ? current : version;
        version = fixed;
        SortedMap<byte[], byte[]> needed = new TreeMap<>(Keys.ORDER);
        for (Block block : removed) {
            if (block.sequence() <= fixed.sequence() && wanted.test(block)) {
                needed.put(block.high(), block.encoded());
            }
        }
        if (!needed.isEmpty() && failure == null) {
            try {
                directory.room().check();
                BlockFile file = scratch;
                if (file == null) {
                    file = directory.createFile(scratchPath, false);
                    scratch = file;
                }
                file.write(List.of(), needed);
            } catch (IOException failed) {
                end(failed);
            }
        }
        return fixed;
    }

    /** All rows. Reading fails if the version includes changes made after the given checkpoint. */
    Rows rows(long checkpoint) {
        return BlockScan.all(key -> covering(key, checkpoint));
    }

    /** Only the blocks of these tables will be read. */
    void restrictTo(List<Long> tables) {
        wanted = block -> tables.stream()
                .anyMatch(id ->
                        !Keys.isBelow(block.high(), Keys.prefix(id)) && Keys.isBelow(block.low(), Keys.prefix(id + 1)));
    }

    private FileHeader version() {
        FileHeader fixed = reading;
        if (fixed == null) {
            fixed = generation.versionOf(this);
            reading = fixed;
        }
        return fixed;
    }

    /** See {@link Generation#lookUp}. Thread-safe. */
    Block lookUp(byte[] key) throws IOException {
        return ofVersion(key, generation::lookUp);
    }

    private Block ofVersion(byte[] key, BlockScan.Blocks latest) throws IOException {
        long sequence = version().sequence();
        IOException ended = failure;
        if (ended != null) {
            // The version may have been fixed only after the view had ended.
            throw changed(ended);
        }
        Block block = latest.covering(key);
        return block.sequence() > sequence ? preserved(key) : block;
    }

    private Block covering(byte[] key, long checkpoint) throws IOException {
        FileHeader fixed = version();
        if (fixed.started() > checkpoint) {
            throw new IOException("The snapshot was replaced before its tables were read. Try again.");
        }
        position = key;
        Block block = ofVersion(key, generation::covering);
        sum += block.checksum();
        if (Arrays.equals(block.high(), Keys.MAX)) {
            close();
            if (sum != fixed.sum()) {
                throw generation.outdatedBlock();
            }
        }
        return block;
    }

    private Block preserved(byte[] key) throws IOException {
        BlockFile file = scratch;
        IOException cause = failure;
        if (file != null && cause == null) {
            try {
                return Block.read(file, scratchPath, generation.id(), key);
            } catch (IOException unreadable) {
                cause = unreadable; // Not damage to the member's state.
            }
        }
        throw changed(cause);
    }

    private static IOException changed(@Nullable IOException cause) {
        return new IOException(
                "The tables changed while they were read: "
                        + (cause == null ? "a running member writes to them" : cause.getMessage()),
                cause);
    }

    private synchronized void end(IOException cause) {
        if (failure == null) {
            failure = cause;
            generation.unpin(this);
            BlockFile file = scratch;
            if (file != null) {
                file.close();
            }
            TableDirectory.delete(scratchPath);
        }
    }

    @Override
    public void close() {
        end(new IOException("reading has ended"));
    }
}
