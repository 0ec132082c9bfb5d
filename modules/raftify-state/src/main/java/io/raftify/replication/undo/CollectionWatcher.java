package io.raftify.replication.undo;

import java.util.Collection;
import java.util.Iterator;
import java.util.Spliterator;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** The hooks that lists, queues, sets and the views of maps have in common. */
abstract class CollectionWatcher extends Watcher {

    final Collection<@Nullable Object> target;

    CollectionWatcher(Guard guard, Object target) {
        super(guard);
        this.target = Kinds.asCollection(target);
    }

    /** What the command gets for an element of the target. */
    @Nullable Object shown(@Nullable Object element) {
        return handOut(element);
    }

    /** The JDK's own loop must run the action, because only that loop reacts to a change as it does without a facade. */
    @Precedes("forEach")
    final @Nullable Consumer<@Nullable Object> showing(@Nullable Consumer<@Nullable Object> action) {
        return action == null ? null : element -> action.accept(shown(element));
    }

    @Precedes("contains")
    @Nullable Object beforeContains(@Nullable Object element) {
        return element;
    }

    @Precedes("containsAll")
    void beforeContainsAll(Collection<?> elements) {}

    @Precedes({"removeAll", "retainAll"})
    void beforeBulkRemoval(Collection<?> elements) {
        saveContent();
    }

    @Precedes("removeIf")
    @Nullable Predicate<@Nullable Object> beforeRemoveIf(@Nullable Predicate<@Nullable Object> filter) {
        saveContent();
        return filter == null ? null : element -> filter.test(shown(element));
    }

    @Replaces
    void clear() {
        saveContent();
        target.clear();
    }

    @Replaces
    abstract Iterator<@Nullable Object> iterator();

    @Replaces
    final Spliterator<@Nullable Object> spliterator() {
        return new WatchedSpliterator(this, target.spliterator());
    }

    @Replaces
    final Stream<@Nullable Object> stream() {
        return StreamSupport.stream(spliterator(), false);
    }

    @Precedes("parallelStream")
    final void beforeOtherThreads() {
        if (guard.log.isRunningHere() && guard.log.isSaving()) {
            guard.log.saved.giveUpFacades();
        }
    }

    @Replaces
    final @Nullable Object[] toArray() {
        @Nullable Object[] elements = target.toArray();
        for (int i = 0; i < elements.length; i++) {
            elements[i] = shown(elements[i]);
        }
        return elements;
    }

    @Replaces
    final @Nullable Object[] toArray(@Nullable Object[] given) {
        @Nullable Object[] array = target.toArray(given);
        int size = target.size();
        for (int i = 0; i < size; i++) {
            array[i] = shown(array[i]);
        }
        return array;
    }

    @Replaces
    final @Nullable Object[] toArray(IntFunction<@Nullable Object[]> generator) {
        return toArray(generator.apply(0));
    }
}
