package io.raftify.storage.table;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one table since a checkpoint. They go to a {@link RowHash} until that is sealed, and to a {@link RowTree} above it
 * afterwards. Keys have their prefix. Several threads may read an overlay while it does not change.
 */
final class Overlay {

    private final RowHash hashed;
    private final RowTree tree;
    private long treeBytes;

    /** @param sorted whether all changes go to the tree */
    Overlay(boolean sorted) {
        this(new RowHash(), new RowTree(), 0);
        if (sorted) {
            hashed.seal();
        }
    }

    private Overlay(RowHash hashed, RowTree tree, long treeBytes) {
        this.hashed = hashed;
        this.tree = tree;
        this.treeBytes = treeBytes;
    }

    /** A key counts twice if both parts have it. */
    int size() {
        return hashed.size() + tree.size();
    }

    long heapBytes() {
        return hashed.heapBytes() + treeBytes;
    }

    /** Null if this overlay has not changed the key, and {@link Row#DELETED} if it has deleted the key. */
    byte @Nullable [] get(byte[] key, long hash) {
        byte[] value = tree.size() == 0 ? null : tree.get(key);
        return value != null ? value : hashed.get(key, hash);
    }

    void put(byte[] key, byte[] value) {
        if (!hashed.offer(key, value)) {
            byte[] before = tree.put(key, value);
            treeBytes += before == null ? Row.heapBytes(key, value) : (long) value.length - before.length;
        }
    }

    /** Only for an overlay that was created sorted, and has no rows below it. */
    void remove(byte[] key) {
        byte[] before = tree.remove(key);
        treeBytes -= before == null ? 0 : Row.heapBytes(key, before);
    }

    /** Takes constant time. Several threads may copy an overlay while it does not change. */
    Overlay copy() {
        hashed.seal();
        return new Overlay(hashed, tree.copy(), treeBytes);
    }

    /** A copy that also has the changes of a newer overlay. */
    Overlay with(Overlay newer) {
        Overlay both = copy();
        try {
            Rows changes = newer.rows();
            for (Row row = changes.next(); row != null; row = changes.next()) {
                both.put(row.key(), row.value());
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return both;
    }

    Rows rows() {
        return rows(Keys.MIN, false);
    }

    /** The rows and deletions from a key on, including that key. The overlay must not change while they are read. */
    Rows rows(byte[] start, boolean descending) {
        if (hashed.size() == 0) {
            hashed.seal();
            return tree.rows(start, descending);
        }
        Rows older = hashed.rows(start, descending);
        return tree.size() == 0 ? older : Rows.merge(List.of(tree.rows(start, descending), older), descending);
    }
}
