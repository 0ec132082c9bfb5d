package io.raftify.storage.table;

import java.util.Arrays;

/**
 * A node of a {@link RowTree}: sorted keys, each with a value in a leaf or with a child in a branch. Only its owner changes it.
 *
 * <p>A key in a branch is the lower bound of its child, and a branch's first key equals its bound in the parent. The first child of the
 * leftmost branches has no bound, so a search ignores the first key.
 */
final class RowNode {

    /** A leaf that every tree shares. */
    static final RowNode EMPTY = new RowNode(new Object());

    private static final int CAPACITY = 32;

    /** Keeps the heap size of a row near the estimate of {@link Row#heapBytes}, also after removals. */
    private static final int MIN_SIZE = 14;

    private final Object owner;
    private final byte[][] keys = new byte[CAPACITY][];

    /** The eight bytes of each key that follow the {@link #common} ones. They decide most comparisons, which saves a cache miss for each key. */
    private final long[] abbreviations = new long[CAPACITY];

    private final Object[] items = new Object[CAPACITY];
    private int size;

    /** All keys of this node begin with so many equal bytes. The first components of neighboring record keys are usually equal. */
    private int common;

    private RowNode(Object owner) {
        this.owner = owner;
    }

    /** A branch with one child. */
    static RowNode above(RowNode child, Object owner) {
        RowNode branch = new RowNode(owner);
        branch.insert(0, child.keys[0], child);
        return branch;
    }

    /** This node, or a copy if it is shared. */
    @SuppressWarnings("ReferenceEquality")
    RowNode ownedBy(Object wanted) {
        if (owner == wanted) {
            return this;
        }
        RowNode copy = new RowNode(wanted);
        copy.copy(this, 0, 0, size);
        copy.size = size;
        copy.common = common;
        return copy;
    }

    int size() {
        return size;
    }

    boolean isFull() {
        return size == CAPACITY;
    }

    boolean isSparse() {
        return size <= MIN_SIZE;
    }

    byte[] key(int slot) {
        return keys[slot];
    }

    byte[] value(int slot) {
        return (byte[]) items[slot];
    }

    RowNode child(int slot) {
        return (RowNode) items[slot];
    }

    /** Replaces the child by a copy if it is shared. */
    RowNode ownChild(int slot) {
        RowNode child = child(slot).ownedBy(owner);
        items[slot] = child;
        return child;
    }

    /** The slot of a key in a leaf. If the key is absent, the complement of the slot where it belongs. */
    int find(byte[] key) {
        return search(0, key);
    }

    /** The slot of the child that covers a key. */
    int childFor(byte[] key) {
        int found = search(1, key);
        return found >= 0 ? found : ~found - 1;
    }

    private int search(int from, byte[] key) {
        int side = size == 0 ? 0 : compareWithCommon(key);
        if (side != 0) {
            return side < 0 ? ~from : ~size;
        }
        long abbreviation = Keys.abbreviate(key, common);
        int low = from;
        int high = size - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = abbreviations[middle] == abbreviation
                    ? Arrays.compareUnsigned(keys[middle], key)
                    : Long.compareUnsigned(abbreviations[middle], abbreviation);
            if (order == 0) {
                return middle;
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return ~low;
    }

    /** Zero if the key begins with the common bytes. Otherwise it is below or above all keys. Only if the node is not empty. */
    private int compareWithCommon(byte[] key) {
        return Arrays.compareUnsigned(key, 0, Math.min(key.length, common), keys[0], 0, common);
    }

    /** Returns the previous value. */
    byte[] replace(int slot, byte[] value) {
        byte[] before = value(slot);
        items[slot] = value;
        return before;
    }

    /** Only if the node is not full. */
    void insert(int slot, byte[] key, Object item) {
        copy(this, slot, slot + 1, size - slot);
        items[slot] = item;
        size++;
        setKey(slot, key);
    }

    private void setKey(int slot, byte[] key) {
        boolean keepsCommon = size > 1 && compareWithCommon(key) == 0;
        keys[slot] = key;
        if (keepsCommon) {
            abbreviations[slot] = Keys.abbreviate(key, common);
        } else {
            abbreviateAll();
        }
    }

    /** It compares every key, because the first one of a branch can be out of order. */
    private void abbreviateAll() {
        common = keys[0].length;
        for (int slot = 1; slot < size; slot++) {
            int difference = Arrays.mismatch(keys[0], keys[slot]);
            if (difference >= 0) {
                common = Math.min(common, difference);
            }
        }
        for (int slot = 0; slot < size; slot++) {
            abbreviations[slot] = Keys.abbreviate(keys[slot], common);
        }
    }

    void remove(int slot) {
        copy(this, slot + 1, slot, size - slot - 1);
        truncate(size - 1);
    }

    /** Moves the upper half of a child to a new one. Only if this branch is not full. */
    void splitChild(int slot) {
        RowNode lower = ownChild(slot);
        RowNode upper = new RowNode(owner);
        upper.append(lower, lower.size / 2);
        lower.truncate(lower.size / 2);
        lower.abbreviateAll();
        insert(slot + 1, upper.keys[0], upper);
    }

    /** Joins a child with a neighbor if both fit one node, and otherwise gives it one item of that neighbor. */
    void refillChild(int slot) {
        int upperSlot = Math.max(1, slot);
        RowNode lower = ownChild(upperSlot - 1);
        if (lower.size + child(upperSlot).size <= CAPACITY) {
            lower.append(child(upperSlot), 0);
            remove(upperSlot);
            return;
        }
        RowNode upper = ownChild(upperSlot);
        if (slot == upperSlot) {
            lower.move(lower.size - 1, upper, 0);
        } else {
            upper.move(0, lower, lower.size);
        }
        setKey(upperSlot, upper.keys[0]);
    }

    private void move(int slot, RowNode target, int targetSlot) {
        target.insert(targetSlot, keys[slot], items[slot]);
        remove(slot);
    }

    private void append(RowNode source, int from) {
        int count = source.size - from;
        copy(source, from, size, count);
        size += count;
        abbreviateAll();
    }

    private void copy(RowNode source, int from, int to, int count) {
        System.arraycopy(source.keys, from, keys, to, count);
        System.arraycopy(source.abbreviations, from, abbreviations, to, count);
        System.arraycopy(source.items, from, items, to, count);
    }

    private void truncate(int newSize) {
        Arrays.fill(keys, newSize, size, null);
        Arrays.fill(items, newSize, size, null);
        size = newSize;
    }
}
