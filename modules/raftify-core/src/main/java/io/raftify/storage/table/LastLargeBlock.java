package io.raftify.storage.table;

import java.lang.ref.WeakReference;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the block of a large row, which also covers the absent keys around that row. Each insert there would otherwise copy and
 * verify it again. Thread-safe.
 */
final class LastLargeBlock {

    private static final int LARGE_BYTES = 64 << 10;

    private record Kept(Block block, long sequence) {}

    private volatile WeakReference<@Nullable Kept> last = new WeakReference<>(null);

    /** Null unless the block covers the key and the file has not changed. */
    @Nullable Block covering(byte[] key, FileHeader version) {
        Kept kept = last.get();
        return kept != null
                        && kept.sequence() == version.sequence()
                        && Keys.isBelow(kept.block().low(), key)
                        && !Keys.isBelow(kept.block().high(), key)
                ? kept.block()
                : null;
    }

    /** @param version of the file before the block was read */
    Block keep(Block block, FileHeader version) {
        if (block.end() >= LARGE_BYTES) {
            last = new WeakReference<>(new Kept(block, version.sequence()));
        }
        return block;
    }
}
