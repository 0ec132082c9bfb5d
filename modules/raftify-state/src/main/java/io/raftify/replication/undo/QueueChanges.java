package io.raftify.replication.undo;

import io.raftify.replication.encoding.containers.Contents;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The writes to the ends of a queue. */
final class QueueChanges extends Changes {

    enum End {
        FIRST,
        LAST
    }

    /** @param removed null for an addition */
    private record Note(
            End end,
            int added,
            @Nullable Object removed,
            @Nullable Note previous) {}

    private @Nullable Note last;
    private long writes;

    QueueChanges(Guard guard) {
        super(guard);
    }

    void beforeAdd(End end, int count) {
        note(end, count, null);
    }

    void beforeRemove(End end, Object element) {
        note(end, 0, element);
    }

    private void note(End end, int added, @Nullable Object removed) {
        writes++;
        if (guard.log.watch != null && (added > 0 || removed != null)) {
            guard.log.watch.beforeWrite(() -> () -> false);
        }
        if (needsNote(1)) {
            last = new Note(end, added, removed, last);
        }
    }

    /** The number of writes at the ends so far. */
    long writes() {
        return writes;
    }

    @Override
    void forEachNoted(Consumer<@Nullable Object> action) {
        for (Note note = last; note != null; note = note.previous) {
            action.accept(note.removed);
        }
    }

    @Override
    public @Nullable Refill restore() {
        Collection<@Nullable Object> queue = Kinds.asCollection(guard.target);
        if (content != null) {
            SavedContainer.replaceElements(queue, content);
        }
        if (queue instanceof Deque<@Nullable Object> deque) {
            undoNotes(deque);
        } else if (last != null) {
            Deque<@Nullable Object> copy = new ArrayDeque<>(queue);
            undoNotes(copy);
            Contents.replace(queue, copy.toArray());
        }
        return null;
    }

    private void undoNotes(Deque<@Nullable Object> deque) {
        for (Note note = last; note != null; note = note.previous) {
            for (int i = 0; i < note.added; i++) {
                var unused = note.end == End.FIRST ? deque.removeFirst() : deque.removeLast();
            }
            if (note.removed != null && note.end == End.FIRST) {
                deque.addFirst(note.removed);
            } else if (note.removed != null) {
                deque.addLast(note.removed);
            }
        }
    }

    @Override
    void end(boolean committed) {
        super.end(committed);
        last = null;
    }
}
