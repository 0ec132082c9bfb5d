package io.raftify.replication.isolation;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One object of the graph that is being copied. A subclass knows how to rebuild one kind of object. */
abstract class Node {

    static final @Nullable Object[] NO_PARTS = {};

    final Object original;

    /** Whether the object itself can be mutable state. Otherwise it is copied only if one of its parts is. */
    final boolean mutable;

    /** The objects that it refers to. */
    final @Nullable Object[] parts;

    /** The node of each part; null for a part that is never copied. */
    final @Nullable Node[] children;

    final List<Node> referrers = new ArrayList<>(1);
    int visitedParts;
    boolean complete;
    boolean reachesState;

    @Nullable Object copy;

    Node(Object original, boolean mutable, @Nullable Object[] parts) {
        this.original = original;
        this.mutable = mutable;
        this.parts = parts;
        this.children = new Node[parts.length];
    }

    abstract Declared typeOf(int part);

    /** Creates the copy before its parts exist, so that they can refer to it. Returns null if that is impossible. */
    @Nullable Object allocate() throws ReflectiveOperationException {
        return null;
    }

    /**
     * Returns the finished copy. In a graph with cycles, it is called a second time for allocated copies.
     *
     * @param replaced whether any of the parts is a copy
     */
    abstract Object build(@Nullable Object[] copiedParts, boolean replaced) throws ReflectiveOperationException;
}
