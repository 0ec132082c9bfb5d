package io.raftify.storage.table;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Sorted rows in the heap that can be copied in constant time. It is a treap whose copies share their nodes: a change replaces the
 * shared nodes on its path, so other threads can read a copy without a lock.
 *
 * <p>No operation is recursive, because a command may call it with little stack left.
 */
@SuppressWarnings("ReferenceEquality")
final class RowTree {

    private static final class Node {
        final byte[] key;
        final int priority;
        final Object owner;
        byte[] value;

        @Nullable Node left;

        @Nullable Node right;

        Node(byte[] key, byte[] value, int priority, Object owner) {
            this.key = key;
            this.value = value;
            this.priority = priority;
            this.owner = owner;
        }
    }

    /** Marks the nodes that no copy shares. The ancestors of such a node have it too. */
    private Object owner = new Object();

    /** Not a row. The root is its left child. */
    private final Node head = new Node(Keys.MAX, Row.DELETED, 0, owner);

    private int size;

    /** Several threads may copy a tree while it does not change. */
    RowTree copy() {
        RowTree copy = new RowTree();
        copy.head.left = head.left;
        copy.size = size;
        owner = new Object();
        return copy;
    }

    int size() {
        return size;
    }

    byte @Nullable [] get(byte[] key) {
        Node node = find(key);
        return node == null ? null : node.value;
    }

    private @Nullable Node find(byte[] key) {
        Node node = head.left;
        for (int order; node != null && (order = Arrays.compareUnsigned(key, node.key)) != 0; ) {
            node = order < 0 ? node.left : node.right;
        }
        return node;
    }

    /** Returns the previous value. */
    byte @Nullable [] put(byte[] key, byte[] value) {
        Node found = find(key);
        if (found == null) {
            insert(new Node(key, value, ThreadLocalRandom.current().nextInt(), owner));
            return null;
        }
        byte[] before = found.value;
        (found.owner == owner ? found : link(ownParent(key), key, own(found))).value = value;
        return before;
    }

    private void insert(Node added) {
        Node parent = head;
        Node rest = head.left;
        while (rest != null && rest.priority > added.priority) {
            parent = link(parent, added.key, own(rest));
            rest = child(parent, added.key);
        }
        link(parent, added.key, added);
        // Splits the subtree that it displaces into its two children.
        Node lower = added;
        Node higher = added;
        while (rest != null) {
            Node node = own(rest);
            if (Keys.isBelow(node.key, added.key)) {
                lower = link(lower, node.key, node);
                rest = node.right;
                node.right = null;
            } else {
                higher = link(higher, node.key, node);
                rest = node.left;
                node.left = null;
            }
        }
        size++;
    }

    /** Returns the previous value. */
    byte @Nullable [] remove(byte[] key) {
        Node found = find(key);
        if (found == null) {
            return null;
        }
        Node parent = ownParent(key);
        Node lower = found.left;
        Node higher = found.right;
        while (lower != null && higher != null) {
            if (lower.priority > higher.priority) {
                parent = link(parent, key, own(lower));
                lower = parent.right;
            } else {
                parent = link(parent, key, own(higher));
                higher = parent.left;
            }
        }
        setChild(parent, key, lower != null ? lower : higher);
        size--;
        return found.value;
    }

    /** Replaces the shared nodes above an existing key. */
    private Node ownParent(byte[] key) {
        Node parent = head;
        for (Node node = head.left; node != null && !Arrays.equals(key, node.key); node = child(parent, key)) {
            parent = link(parent, key, own(node));
        }
        return parent;
    }

    private Node own(Node node) {
        if (node.owner == owner) {
            return node;
        }
        Node copy = new Node(node.key, node.value, node.priority, owner);
        copy.left = node.left;
        copy.right = node.right;
        return copy;
    }

    private static @Nullable Node child(Node parent, byte[] towards) {
        return Keys.isBelow(towards, parent.key) ? parent.left : parent.right;
    }

    private static Node link(Node parent, byte[] towards, Node child) {
        setChild(parent, towards, child);
        return child;
    }

    private static void setChild(Node parent, byte[] towards, @Nullable Node child) {
        if (Keys.isBelow(towards, parent.key)) {
            parent.left = child;
        } else {
            parent.right = child;
        }
    }

    Rows rows() {
        return rows(Keys.MIN, false);
    }

    /** The rows from a key on, including that key. The tree must not change while they are read. */
    Rows rows(byte[] start, boolean descending) {
        Deque<Node> ahead = new ArrayDeque<>();
        for (Node node = head.left; node != null; ) {
            boolean included = !(descending ? Keys.isBelow(start, node.key) : Keys.isBelow(node.key, start));
            if (included) {
                ahead.push(node);
            }
            node = included == descending ? node.right : node.left;
        }
        return new Rows(() -> {
            Node next = ahead.poll();
            if (next == null) {
                return null;
            }
            for (Node node = descending ? next.left : next.right;
                    node != null;
                    node = descending ? node.right : node.left) {
                ahead.push(node);
            }
            return new Row(next.key, next.value);
        });
    }

    void forEach(BiConsumer<byte[], byte[]> action) {
        Deque<Node> unvisited = new ArrayDeque<>();
        for (Node node = head.left; node != null; node = node.left != null ? node.left : unvisited.poll()) {
            action.accept(node.key, node.value);
            if (node.right != null) {
                unvisited.push(node.right);
            }
        }
    }
}
