package io.raftify.replication.undo;

import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.NavigableSet;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** Watches a set, or the keys of a map. */
final class SetWatcher extends KeyedWatcher {

    SetWatcher(Guard guard, Object target) {
        super(guard, target);
    }

    @Override
    @Nullable Object keyOf(@Nullable Object element) {
        return element;
    }

    @Precedes({"first", "last", "getFirst", "getLast", "descendingSet", "reversed"})
    void beforeRead() {}

    @Precedes({"lower", "floor", "ceiling", "higher", "headSet", "tailSet"})
    void beforeRead(@Nullable Object bound) {}

    @Precedes({"headSet", "tailSet"})
    void beforeView(@Nullable Object bound, boolean inclusive) {}

    @Precedes("subSet")
    void beforeView(@Nullable Object from, @Nullable Object to) {}

    @Precedes("subSet")
    void beforeView(@Nullable Object from, boolean fromInclusive, @Nullable Object to, boolean toInclusive) {}

    @Precedes("add")
    @Nullable Object beforeAdd(@Nullable Object element) {
        Object stored = takeIn(element);
        beforeWrite(stored, false);
        return stored;
    }

    /** A reversed {@code LinkedHashSet} searches by {@code equals} alone, so it can remove a changed key that no lookup finds. */
    @Precedes("remove")
    @Nullable Object beforeRemove(@Nullable Object element) {
        if (guard.target instanceof LinkedHashSet && !(target instanceof LinkedHashSet)) {
            saveContent();
        } else {
            beforeWrite(element, true);
        }
        return element;
    }

    private void beforeWrite(@Nullable Object element, boolean removal) {
        if (guard.watched() instanceof KeyedChanges changes) {
            changes.beforeWrite(element, removal);
        }
    }

    @Precedes({"pollFirst", "removeFirst"})
    void beforeRemoveFirst() {
        if (!target.isEmpty()) {
            beforeRemovalOfStored(target.iterator().next());
        }
    }

    @Precedes({"pollLast", "removeLast"})
    void beforeRemoveLast() {
        if (!(target instanceof SortedSet<?> sorted)) {
            saveContent();
        } else if (!sorted.isEmpty()) {
            beforeRemovalOfStored(sorted.last());
        }
    }

    /** An empty tree takes the order of a sorted argument on trust. */
    @Precedes("addAll")
    @Nullable Collection<?> beforeAddAll(@Nullable Collection<?> elements) {
        if (elements instanceof SortedSet && Kinds.keysOf(guard.target).isEmpty()) {
            beforeUnknownMethod();
            return elements;
        }
        return elements == null ? null : new BulkArgument(elements, this::beforeAdd, this::saveContent);
    }

    @Precedes("removeAll")
    @Nullable Collection<?> beforeRemoveAll(@Nullable Collection<?> elements) {
        return elements == null ? null : new BulkArgument(elements, this::beforeRemove, this::saveContent);
    }

    @Replaces
    Iterator<@Nullable Object> descendingIterator() {
        return watching(((NavigableSet<?>) target).descendingIterator());
    }
}
