package io.raftify.replication.undo;

import io.raftify.replication.encoding.containers.Tracked;
import java.util.Comparator;
import java.util.Objects;
import java.util.Spliterator;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Hands out the elements of a collection's spliterator. */
final class WatchedSpliterator implements Spliterator<@Nullable Object>, Tracked {

    private final CollectionWatcher watcher;
    private final Spliterator<@Nullable Object> elements;

    WatchedSpliterator(CollectionWatcher watcher, Spliterator<@Nullable Object> elements) {
        this.watcher = watcher;
        this.elements = elements;
    }

    @Override
    public Object raftifyTarget() {
        return elements;
    }

    @Override
    public boolean tryAdvance(Consumer<? super @Nullable Object> action) {
        Objects.requireNonNull(action);
        return elements.tryAdvance(element -> action.accept(watcher.shown(element)));
    }

    @Override
    public void forEachRemaining(Consumer<? super @Nullable Object> action) {
        Objects.requireNonNull(action);
        elements.forEachRemaining(element -> action.accept(watcher.shown(element)));
    }

    @Override
    public @Nullable Spliterator<@Nullable Object> trySplit() {
        watcher.beforeOtherThreads();
        return elements.trySplit();
    }

    @Override
    public long estimateSize() {
        return elements.estimateSize();
    }

    @Override
    public int characteristics() {
        return elements.characteristics();
    }

    @Override
    public @Nullable Comparator<? super @Nullable Object> getComparator() {
        return elements.getComparator();
    }
}
