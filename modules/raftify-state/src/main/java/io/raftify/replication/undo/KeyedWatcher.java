package io.raftify.replication.undo;

import io.raftify.replication.encoding.containers.Comparators;
import java.util.Collection;
import java.util.Iterator;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Watches a set, or a view of a map. Each of its removals is that of a key. */
abstract class KeyedWatcher extends CollectionWatcher {

    KeyedWatcher(Guard guard, Object target) {
        super(guard, target);
    }

    /** The elements from which a removal knows the key. They come in the order of the target. */
    Collection<?> source() {
        return target;
    }

    /** Takes an element of the {@link #source}. */
    abstract @Nullable Object keyOf(@Nullable Object element);

    /** Takes an element of the {@link #source}. */
    @Nullable Object shownFromSource(@Nullable Object element) {
        return shown(element);
    }

    final void beforeRemovalOfStored(@Nullable Object key) {
        if (guard.watched() instanceof KeyedChanges changes) {
            changes.beforeWriteToStored(key, true);
        }
    }

    @Replaces
    boolean removeIf(Predicate<@Nullable Object> filter) {
        Objects.requireNonNull(filter);
        return source().removeIf(element -> {
            Object key = keyOf(element);
            boolean removed = filter.test(shownFromSource(element));
            if (removed) {
                beforeRemovalOfStored(key);
            }
            return removed;
        });
    }

    /** A range of a sorted collection costs only its own elements. */
    @Override
    @SuppressWarnings("ReferenceEquality")
    void clear() {
        if (target == guard.target || !Comparators.isSorted(guard.target)) {
            super.clear();
            return;
        }
        for (Iterator<?> elements = source().iterator(); elements.hasNext(); ) {
            beforeRemovalOfStored(keyOf(elements.next()));
            elements.remove();
        }
    }

    @Override
    final Iterator<@Nullable Object> iterator() {
        return watching(source().iterator());
    }

    final Iterator<@Nullable Object> watching(Iterator<?> elements) {
        return new WatchedIterator(this, elements) {
            private @Nullable Object key;

            @Override
            void passed(@Nullable Object element) {
                key = keyOf(element);
            }

            @Override
            @Nullable Object shown(@Nullable Object element) {
                return shownFromSource(element);
            }

            @Override
            void beforeRemove() {
                beforeRemovalOfStored(key);
            }
        };
    }
}
