package io.raftify.replication.undo;

import io.raftify.replication.encoding.containers.Tracked;
import io.raftify.replication.undo.QueueChanges.End;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** Watches a queue or a deque that is no list. Such a queue has no bound, and refuses only null. */
final class QueueWatcher extends CollectionWatcher {

    private final Queue<@Nullable Object> queue;

    QueueWatcher(Guard guard, Object target) {
        super(guard, target);
        this.queue = (Queue<@Nullable Object>) this.target;
    }

    @Precedes({"peek", "peekFirst", "peekLast", "element", "getFirst", "getLast"})
    void beforeRead() {}

    @Precedes({"add", "addLast", "offer", "offerLast"})
    @Nullable Object beforeAddLast(@Nullable Object element) {
        return beforeAdd(End.LAST, element);
    }

    @Precedes({"addFirst", "offerFirst", "push"})
    @Nullable Object beforeAddFirst(@Nullable Object element) {
        return beforeAdd(End.FIRST, element);
    }

    private @Nullable Object beforeAdd(End end, @Nullable Object element) {
        Object stored = takeIn(element);
        if (stored != null && guard.watched() instanceof QueueChanges changes) {
            changes.beforeAdd(end, 1);
        }
        return stored;
    }

    /** The queues differ in what they do with a null among the elements, and with themselves as the argument. */
    @Precedes("addAll")
    @SuppressWarnings("ReferenceEquality")
    @Nullable Collection<?> beforeAddAll(@Nullable Collection<?> elements) {
        if (elements == null) {
            return null;
        }
        List<@Nullable Object> stored = new ArrayList<>(elements);
        if (Tracked.target(elements) == queue || stored.contains(null)) {
            beforeUnknownMethod();
            return Tracked.target(elements) == queue ? queue : stored;
        }
        stored.replaceAll(this::takeIn);
        if (guard.watched() instanceof QueueChanges changes) {
            changes.beforeAdd(End.LAST, stored.size());
        }
        return stored;
    }

    @Precedes({"remove", "removeFirst", "poll", "pollFirst", "pop"})
    void beforeRemoveFirst() {
        beforeRemove(End.FIRST, queue.peek());
    }

    @Precedes({"removeLast", "pollLast"})
    void beforeRemoveLast() {
        beforeRemove(End.LAST, ((Deque<?>) queue).peekLast());
    }

    @Precedes({"remove", "removeFirstOccurrence"})
    void beforeRemove(@Nullable Object element) {
        Object first = queue.peek();
        if (element != null && first != null && element.equals(first)) {
            beforeRemove(End.FIRST, first);
        } else {
            saveContent();
        }
    }

    private void beforeRemove(End end, @Nullable Object element) {
        if (element != null && guard.watched() instanceof QueueChanges changes) {
            changes.beforeRemove(end, element);
        }
    }

    private long writes() {
        return guard.watched() instanceof QueueChanges changes ? changes.writes() : -1;
    }

    /** A loop that removes the oldest elements needs no copy, as long as nothing else writes to the queue. */
    @Override
    Iterator<@Nullable Object> iterator() {
        return new WatchedIterator(this, queue.iterator()) {
            private long knownWrites = writes();
            private int behind;

            @Override
            void passed(@Nullable Object element) {
                behind++;
            }

            @Override
            void beforeRemove() {
                if (behind == 1 && knownWrites == writes()) {
                    beforeRemoveFirst();
                    knownWrites = writes();
                } else {
                    saveContent();
                }
            }

            @Override
            void afterRemove() {
                behind--;
            }
        };
    }

    @Replaces
    Iterator<@Nullable Object> descendingIterator() {
        return new WatchedIterator(this, ((Deque<?>) queue).descendingIterator());
    }
}
