package io.raftify.storage.table;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Turns as many sorted changes as fit one transaction into blocks to remove and blocks to add. */
final class BlockRewrite {

    /** Larger transactions delay the log's fsync on the same disk. */
    private static final int TRANSACTION_BYTES = 4 << 20;

    private static final int MIN_TRANSACTION_BYTES = 64 << 10;

    /** Replaced blocks are scattered over the file, so each is a disk write of its own. */
    private static final int REPLACED_BYTES_UNLESS_URGENT = 512 << 10;

    /** Leaves room for rows to grow without a split. */
    private static final double FILL = 0.92;

    private final BlockScan.Blocks blocks;
    private final Block.Encoder encoder;
    private final RowBuffer buffer = new RowBuffer();
    private final List<Block> removed = new ArrayList<>();
    private final List<Block> added = new ArrayList<>();
    private final List<Row> applied = new ArrayList<>();
    private final List<Row> inserted = new ArrayList<>();
    private final int maxBytes;
    private final int maxRemovedBytes;
    private long removedBytes;
    private long addedBytes;

    BlockRewrite(BlockScan.Blocks blocks, Block.Encoder encoder, Rows changes, boolean urgent, long writableBytes)
            throws IOException {
        this.blocks = blocks;
        this.maxBytes = (int) Math.max(MIN_TRANSACTION_BYTES, Math.min(TRANSACTION_BYTES, writableBytes));
        this.maxRemovedBytes = urgent ? maxBytes : Math.min(maxBytes, REPLACED_BYTES_UNLESS_URGENT);
        this.encoder = encoder;
        for (Row next = changes.peek(); next != null && !isFull(); next = changes.peek()) {
            rewrite(blocks.covering(next.key()), changes);
        }
    }

    List<Block> removed() {
        return removed;
    }

    List<Block> added() {
        return added;
    }

    /** The changes that this transaction includes. */
    List<Row> applied() {
        return applied;
    }

    /** Those changes that add a key. */
    List<Row> inserted() {
        return inserted;
    }

    private boolean isFull() {
        return removedBytes >= maxRemovedBytes || addedBytes >= maxBytes;
    }

    /** A block that is nearly empty absorbs its successors. */
    private void rewrite(Block first, Rows changes) throws IOException {
        buffer.clear();
        byte[] high = apply(first, changes);
        while (buffer.size() < encoder.blockBytes() / 4 && Keys.isBelow(high, Keys.MAX) && !isFull()) {
            high = apply(blocks.covering(Keys.successor(high)), changes);
        }
        split(first.low(), high);
        addedBytes += buffer.size();
    }

    /** Returns the block's upper bound. Changes within it are left over only if the transaction is full. */
    private byte[] apply(Block block, Rows changes) throws IOException {
        removed.add(block);
        removedBytes += Math.max(block.end(), encoder.blockBytes());
        byte[] high = block.high();
        int at = block.start();
        Row change = changes.peek();
        while (change != null && !Keys.isBelow(high, change.key()) && buffer.size() < maxBytes) {
            int found = block.seek(change.key(), at);
            buffer.copy(block.encoded(), at, found);
            at = block.skip(change.key(), found);
            if (!change.isDeleted()) {
                buffer.add(change);
                if (at == found) {
                    inserted.add(change);
                }
            }
            applied.add(change);
            changes.next();
            change = changes.peek();
        }
        buffer.copy(block.encoded(), at, block.end());
        return high;
    }

    private void split(byte[] lowest, byte[] high) {
        ByteBuffer rows = buffer.bytes();
        int end = buffer.size();
        byte[] low = lowest;
        int from = 0;
        while (end - from + high.length > capacity(low) && Row.after(rows, from) < end) {
            int target = Math.min((int) (FILL * capacity(low)), (end - from) / 2);
            int last = from;
            int to = Row.after(rows, from);
            while (Row.after(rows, to) - from <= Math.min(target, capacity(low) - Row.keyLength(rows, to))) {
                last = to;
                to = Row.after(rows, to);
            }
            byte[] bound = Row.keyAt(rows, last);
            added.add(encoder.encode(low, bound, rows.slice(from, to - from)));
            low = bound;
            from = to;
        }
        added.add(encoder.encode(low, high, rows.slice(from, end - from)));
    }

    private int capacity(byte[] low) {
        return encoder.blockBytes() - Block.HEADER_BYTES - low.length;
    }
}
