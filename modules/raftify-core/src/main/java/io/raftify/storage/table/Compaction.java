package io.raftify.storage.table;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Copies the live rows of a block file to a new one, in key order, and then continues with that.
 *
 * <p>Checkpoints are merged meanwhile. A change to a range that is already copied is made in both files, so nothing waits in the heap,
 * and both have the same rows when the copy reaches the last key. Blocks are formed anew, because their bounds may be removed keys.
 * Steps and transactions exclude each other; {@link Generation#advance} holds the lock.
 */
final class Compaction {

    private static final int STEP_BYTES = 1 << 20;

    /** Puts the copy's transactions after all of the source's, so that no view of the source accepts a block of the copy. */
    private static final long SEQUENCE_GAP = 1L << 32;

    private final TableSet set;
    private final Generation source;
    private final Generation copy;
    private final @Nullable Checkpoint merged;
    private final ProgressLog progress;

    /** The copy has the rows up to this key. */
    private byte[] copied = Keys.MIN;

    /** Of the source's blocks that end at or before {@link #copied}. A copy must not hide that one of them is outdated. */
    private long sum;

    private @Nullable IOException failure;
    private boolean complete;

    private Compaction(TableSet set, Generation source, Generation copy) {
        this.set = set;
        this.source = source;
        this.copy = copy;
        this.merged = set.lastMerged();
        this.progress = new ProgressLog("Compacting " + source.path());
    }

    /** After a failure, the set continues with the source, and the copy is deleted. */
    static void run(TableSet set, Generation source, RoomCheck room) throws IOException {
        room.check();
        try {
            Generation copy = set.createCopy(Checkpoint.syncedSequence(set, source) + SEQUENCE_GAP);
            Compaction compaction = new Compaction(set, source, copy);
            while (!compaction.complete) {
                set.requireOpen();
                room.check();
                long start = System.nanoTime();
                source.advance(compaction);
                Generation.pauseAfter(System.nanoTime() - start);
            }
        } finally {
            source.detach();
            set.deleteCopy();
        }
    }

    void step() throws IOException {
        if (failure != null) {
            throw failure;
        }
        List<Row> rows;
        try {
            rows = readNext();
        } catch (DamagedTablesException damaged) {
            set.stop(damaged);
            throw damaged;
        }
        write(rows);
        if (!Keys.isBelow(copied, Keys.MAX)) {
            copy.continueFrom(source.header());
            set.useCopy(source, copy);
            complete = true;
        }
    }

    private List<Row> readNext() throws IOException {
        List<Row> rows = new ArrayList<>();
        for (long bytes = 0; bytes < STEP_BYTES && Keys.isBelow(copied, Keys.MAX); ) {
            byte[] from = Keys.successor(copied);
            Block block = source.covering(from);
            block.ascending(from).forEachRemaining(rows::add);
            copied = block.high();
            sum += block.checksum();
            bytes += block.encoded().length;
            progress.advance(block.end());
        }
        if (!Keys.isBelow(copied, Keys.MAX) && sum != source.header().sum()) {
            throw source.outdatedBlock();
        }
        return rows;
    }

    /** Follows a transaction of the source. A failure ends only the compaction. */
    void repeat(BlockRewrite committed) {
        sum += sumOfCopied(committed.added()) - sumOfCopied(committed.removed());
        try {
            if (failure == null) {
                write(committed.applied());
            }
        } catch (IOException failed) {
            failure = failed;
        } catch (RuntimeException | OutOfMemoryError failed) {
            failure = new IOException(failed);
        }
    }

    private long sumOfCopied(List<Block> blocks) {
        return blocks.stream()
                .filter(block -> !Keys.isBelow(copied, block.high()))
                .mapToLong(Block::checksum)
                .sum();
    }

    private void write(List<Row> rows) throws IOException {
        Rows live = Rows.of(rows)
                .filter(row -> !Keys.isBelow(copied, row.key())
                        && (merged == null || !merged.isGarbage(Keys.table(row.key()))));
        if (live.peek() != null) {
            copy.merge(live, Generation.NO_CHECKPOINT, 0, () -> {});
        }
    }
}
