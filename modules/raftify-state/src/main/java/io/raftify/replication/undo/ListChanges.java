package io.raftify.replication.undo;

import io.raftify.replication.encoding.containers.Contents;
import java.util.LinkedList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The writes to a list. Each is noted before it happens, and the sizes tell later what it did. */
final class ListChanges extends Changes {

    private record Note(
            int index,
            @Nullable Object element,
            int size,
            @Nullable Note previous) {}

    private final List<@Nullable Object> list;
    private @Nullable Note last;

    ListChanges(Guard guard) {
        super(guard);
        this.list = (List<@Nullable Object>) Kinds.asCollection(guard.target);
    }

    /** Precedes one write that adds elements at the index, or that removes or replaces the element there. */
    void beforeWriteAt(int index) {
        int size = list.size();
        if (guard.log.watch != null) {
            guard.log.watch.beforeWrite(() -> witnessAt(index));
        }
        if (index >= 0 && index <= size && needsNote(costAt(index, size))) {
            last = new Note(index, index < size ? list.get(index) : null, size, last);
        }
    }

    /** Tells later whether the size and the element at the index are unchanged. */
    private BooleanSupplier witnessAt(int index) {
        int size = list.size();
        boolean hasElement = index >= 0 && index < size;
        Object element = hasElement ? list.get(index) : null;
        return () -> list.size() == size && (!hasElement || SameValues.areSame(element, list.get(index)));
    }

    private int costAt(int index, int size) {
        if (list instanceof LinkedList) {
            return 1 + Math.min(index, size - index);
        }
        return list instanceof CopyOnWriteArrayList ? 1 + size : 1;
    }

    @Override
    void forEachNoted(Consumer<@Nullable Object> action) {
        for (Note note = last; note != null; note = note.previous) {
            action.accept(note.element);
        }
    }

    @Override
    public @Nullable Refill restore() {
        if (content != null) {
            Contents.replace(list, content);
        }
        for (Note note = last; note != null; note = note.previous) {
            int added = list.size() - note.size;
            if (added > 0) {
                list.subList(note.index, note.index + added).clear();
            } else if (added < 0) {
                list.add(note.index, note.element);
            } else if (note.index < note.size) {
                list.set(note.index, note.element);
            }
        }
        return null;
    }

    @Override
    void end(boolean committed) {
        super.end(committed);
        last = null;
    }
}
