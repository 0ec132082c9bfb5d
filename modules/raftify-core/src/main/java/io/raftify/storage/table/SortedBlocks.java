package io.raftify.storage.table;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a {@link BlockCache} in the order of their upper bounds. It uses arrays, because following the nodes of a tree or a skip
 * list takes about as long as reading the block from its file.
 *
 * <p>One thread changes it at a time. Others may search it meanwhile without a lock. They may then miss a block, but never get a wrong
 * one: a search checks the bounds of what it has found, and those are final fields.
 */
final class SortedBlocks {

    private static final int INITIAL_CAPACITY = 16;

    static final class CachedBlock {
        final Block block;
        final byte[] high;

        /** Rules most other keys out without a look at the block. */
        private final long abbreviatedLow;

        /** Whether a lookup has found it since the last attempt to evict it. */
        volatile boolean used;

        CachedBlock(Block block) {
            this.block = block;
            this.high = block.high();
            this.abbreviatedLow = Keys.abbreviate(block.low(), 0);
        }

        private boolean covers(byte[] key) {
            return Long.compareUnsigned(abbreviatedLow, Keys.abbreviate(key, 0)) <= 0 && block.covers(key);
        }
    }

    private static final class Slots {
        final @Nullable CachedBlock[] entries;
        final long[] abbreviations;
        int size;

        Slots(int capacity) {
            this.entries = new @Nullable CachedBlock[capacity];
            this.abbreviations = new long[capacity];
        }

        /** The first slot whose upper bound is not below the key. */
        int ceiling(byte[] key) {
            long abbreviation = Keys.abbreviate(key, 0);
            int low = 0;
            int high = size;
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (isBelow(middle, key, abbreviation)) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return low;
        }

        private boolean isBelow(int slot, byte[] key, long abbreviation) {
            if (abbreviations[slot] != abbreviation) {
                return Long.compareUnsigned(abbreviations[slot], abbreviation) < 0;
            }
            CachedBlock entry = entries[slot];
            return entry != null && Keys.isBelow(entry.high, key);
        }

        @Nullable CachedBlock at(int slot) {
            return slot < entries.length ? entries[slot] : null;
        }

        void copy(int from, Slots target, int to, int count) {
            System.arraycopy(entries, from, target.entries, to, count);
            System.arraycopy(abbreviations, from, target.abbreviations, to, count);
        }
    }

    private volatile Slots slots = new Slots(INITIAL_CAPACITY);

    @Nullable CachedBlock covering(byte[] key) {
        Slots now = slots;
        CachedBlock found = now.at(now.ceiling(key));
        return found != null && found.covers(key) ? found : null;
    }

    /** Returns false, and adds nothing, if an entry has the same upper bound. */
    boolean add(CachedBlock added) {
        int slot = slots.ceiling(added.high);
        CachedBlock next = slots.at(slot);
        if (next != null && Arrays.equals(next.high, added.high)) {
            return false;
        }
        Slots now = withRoom();
        now.copy(slot, now, slot + 1, now.size - slot);
        now.entries[slot] = added;
        now.abbreviations[slot] = Keys.abbreviate(added.high, 0);
        now.size++;
        return true;
    }

    private Slots withRoom() {
        Slots now = slots;
        if (now.size < now.entries.length) {
            return now;
        }
        Slots larger = new Slots(2 * now.size);
        now.copy(0, larger, 0, now.size);
        larger.size = now.size;
        slots = larger;
        return larger;
    }

    /** Only an entry that was added. */
    void remove(CachedBlock removed) {
        Slots now = slots;
        int slot = now.ceiling(removed.high);
        now.copy(slot + 1, now, slot, now.size - slot - 1);
        now.size--;
        now.entries[now.size] = null;
    }
}
