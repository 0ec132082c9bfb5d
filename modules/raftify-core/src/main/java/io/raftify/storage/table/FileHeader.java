package io.raftify.storage.table;

import java.nio.ByteBuffer;

/**
 * The state of a block file, stored under {@link Keys#MIN} by every transaction.
 *
 * @param sequence counts transactions
 * @param started the last checkpoint of which anything was merged
 * @param merged the last checkpoint that was merged completely
 * @param nextTable above every table ID in the file
 * @param sum of the checksums of all other blocks, which reveals an outdated block
 * @param bytes of all other blocks
 */
record FileHeader(long sequence, long started, long merged, long nextTable, long sum, long bytes) {

    static FileHeader decode(Block block) {
        ByteBuffer in = ByteBuffer.wrap(block.encoded()).position(block.start());
        return new FileHeader(block.sequence(), in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong());
    }

    Block encode(Block.Encoder encoder) {
        ByteBuffer content = ByteBuffer.allocate(5 * Long.BYTES);
        content.putLong(started).putLong(merged).putLong(nextTable).putLong(sum).putLong(bytes);
        return encoder.encode(new byte[0], Keys.MIN, content.flip());
    }
}
