package io.raftify.storage.table;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One pass over a fixed version of a {@link Generation} that keeps changing.
 *
 * <p>A long LMDB read transaction would grow the file permanently by every page written meanwhile. Instead, the writer copies the
 * blocks that the pass still needs to a scratch file, each at most once. If that fails, only the pass fails.
 */
final class PinnedView implements AutoCloseable {

    private final Generation generation;
    private final TableDirectory directory;
    private final Path scratchPath;

    private @Nullable FileHeader version;
    private volatile @Nullable BlockFile scratch;
    private volatile @Nullable IOException failure;
    private volatile byte[] position = Keys.MIN;

    /** Used by the reader alone. */
    private @Nullable FileHeader reading;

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
            if (block.sequence() <= fixed.sequence() && !Keys.isBelow(block.high(), position)) {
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

    private Block covering(byte[] key, long checkpoint) throws IOException {
        FileHeader fixed = reading == null ? generation.versionOf(this) : reading;
        reading = fixed;
        if (fixed.started() > checkpoint) {
            throw new IOException("The snapshot was replaced before its tables were read. Try again.");
        }
        position = key;
        Block block = generation.covering(key);
        if (block.sequence() > fixed.sequence()) {
            block = preserved(key);
        }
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
        throw new IOException(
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
