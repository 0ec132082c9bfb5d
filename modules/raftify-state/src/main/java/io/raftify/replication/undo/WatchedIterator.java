package io.raftify.replication.undo;

import java.util.Iterator;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Hands out the elements of a collection's iterator. Unless a subclass knows better, a removal saves the collection's content. */
class WatchedIterator implements Iterator<@Nullable Object> {

    final CollectionWatcher watcher;
    private final Iterator<?> elements;

    /** Whether {@link #passed} has seen every step of the iterator. */
    private boolean followed = true;

    WatchedIterator(CollectionWatcher watcher, Iterator<?> elements) {
        this.watcher = watcher;
        this.elements = elements;
    }

    /** Follows each step. It must not call another method, because the stack could overflow before the step is known. */
    void passed(@Nullable Object element) {}

    @Nullable Object shown(@Nullable Object element) {
        return watcher.shown(element);
    }

    void beforeRemove() {
        watcher.saveContent();
    }

    void afterRemove() {}

    @Override
    public final boolean hasNext() {
        return elements.hasNext();
    }

    @Override
    public final @Nullable Object next() {
        boolean wasFollowed = followed;
        followed = false;
        Object element = elements.next();
        passed(element);
        followed = wasFollowed;
        return shown(element);
    }

    @Override
    public final void forEachRemaining(Consumer<? super @Nullable Object> action) {
        Objects.requireNonNull(action);
        followed = false;
        elements.forEachRemaining(element -> action.accept(shown(element)));
    }

    @Override
    public final void remove() {
        if (isFollowed()) {
            beforeRemove();
        } else {
            watcher.saveContent();
        }
        elements.remove();
        afterRemove();
    }

    final boolean isFollowed() {
        return followed;
    }
}
