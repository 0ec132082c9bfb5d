package io.raftify.storage.table;

import java.io.IOException;
import java.util.Collections;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** Follows the ranges of the blocks from one key towards another. It holds no transaction, so blocks may change in between. */
final class BlockScan implements Rows.Source {

    @FunctionalInterface
    interface Blocks {
        Block covering(byte[] key) throws IOException;
    }

    private final Blocks blocks;
    private final byte[] to;
    private final boolean descending;
    private byte[] position;
    private Iterator<Row> rows = Collections.emptyIterator();

    private BlockScan(Blocks blocks, byte[] from, byte[] to, boolean descending) {
        this.blocks = blocks;
        this.position = from;
        this.to = to;
        this.descending = descending;
    }

    /** Both bounds are inclusive, and above {@link Keys#MIN}. */
    static Rows of(Blocks blocks, byte[] from, byte[] to, boolean descending) {
        return new Rows(new BlockScan(blocks, from, to, descending));
    }

    static Rows all(Blocks blocks) {
        return of(blocks, Keys.successor(Keys.MIN), Keys.MAX, false);
    }

    @Override
    public @Nullable Row next() throws IOException {
        while (!rows.hasNext()) {
            if (isBeyond(position)) {
                return null;
            }
            Block block = blocks.covering(position);
            rows = descending ? block.descending(position) : block.ascending(position);
            position = descending ? block.low() : Keys.successor(block.high());
        }
        Row row = rows.next();
        return isBeyond(row.key()) ? null : row;
    }

    private boolean isBeyond(byte[] key) {
        return descending ? Keys.isBelow(key, to) : Keys.isBelow(to, key);
    }
}
