package io.raftify.replication.hash;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the names in one value would overflow the table of names of Jackson 3.1, as thousands of paths with one prefix can.
 * The {@link TreeHash} of such a value is the hash of its bytes, and releases have stored it. Jackson 3.3 has another table, so this class
 * models which slots the earlier one fills. Every number here is therefore a part of the stored format.
 *
 * <p>A name takes its primary slot, or a slot that two primary slots share, or a slot in a bucket. Otherwise it spills. The slots are in
 * that order, which is also the order in which a larger table receives the names.
 */
final class NameCollisions {

    private static final int INITIAL_SIZE = 64;

    /** A table up to this size grows when its spill area is full. */
    private static final int MAX_FORGIVING_SIZE = 1_024;

    /** A table of this size forgets its names instead of growing. */
    private static final int MAX_SIZE = 65_536;

    private final Set<ByteBuffer> names = new HashSet<>();

    /** The number of primary slots. */
    private int size = INITIAL_SIZE;

    private @Nullable Integer[] slots = new Integer[2 * INITIAL_SIZE];
    private int count;
    private int spilled;
    private boolean overflowed;

    /** Returns false if the table has overflowed. */
    boolean add(byte[] bytes, int start, int end) {
        ByteBuffer name = ByteBuffer.wrap(bytes, start, end - start);
        if (start < end && !names.contains(name)) {
            insert(NameHash.of(bytes, start, end));
            names.add(name);
        }
        return !overflowed;
    }

    private void insert(int hash) {
        int wanted = freeSlot(hash);
        if (wanted >= size && isCrowded()) {
            grow();
        } else if (wanted >= slots.length - 1) {
            if (size > MAX_FORGIVING_SIZE) {
                overflowed = true;
            } else {
                grow();
            }
        }
        if (overflowed) {
            return;
        }
        int slot = freeSlot(hash);
        slots[slot] = hash;
        count++;
        if (slot >= firstSpillSlot()) {
            spilled++;
        }
    }

    private int freeSlot(int hash) {
        int primary = Math.floorMod(hash, size);
        if (slots[primary] == null) {
            return primary;
        }
        int shared = size + primary / 2;
        if (slots[shared] == null) {
            return shared;
        }
        int width = bucketWidth();
        int bucket = size + size / 2 + primary / (4 * width) * width;
        for (int slot = bucket; slot < bucket + width; slot++) {
            if (slots[slot] == null) {
                return slot;
            }
        }
        return firstSpillSlot() + spilled;
    }

    private int bucketWidth() {
        return switch (size) {
            case 64, 128 -> 4;
            case 256, 512, 1_024 -> 8;
            case 2_048, 4_096 -> 16;
            default -> 32;
        };
    }

    private int firstSpillSlot() {
        return slots.length - size / 4;
    }

    private boolean isCrowded() {
        return count > size / 2 && (spilled > (count + 1) / 128 || count > size * 4 / 5);
    }

    private void grow() {
        @Nullable Integer[] earlier = slots;
        boolean forgets = size == MAX_SIZE;
        size = Math.min(2 * size, MAX_SIZE);
        slots = new Integer[2 * size];
        count = 0;
        spilled = 0;
        if (forgets) {
            names.clear();
            return;
        }
        for (Integer hash : earlier) {
            if (hash != null) {
                insert(hash);
            }
        }
    }
}
