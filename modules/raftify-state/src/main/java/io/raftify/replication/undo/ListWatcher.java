package io.raftify.replication.undo;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.ListIterator;
import java.util.Stack;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Watches a list, also as a stack or a deque. */
final class ListWatcher extends CollectionWatcher {

    private final List<@Nullable Object> list;

    ListWatcher(Guard guard, Object target) {
        super(guard, target);
        this.list = (List<@Nullable Object>) this.target;
    }

    /** Precedes a write that adds, removes or replaces at the index. The indexes of a view are not those of its list. */
    @SuppressWarnings("ReferenceEquality")
    void beforeWriteAt(int index) {
        if (list != guard.target) {
            saveContent();
        } else if (guard.watched() instanceof ListChanges changes) {
            changes.beforeWriteAt(index);
        }
    }

    @Precedes({
        "getFirst",
        "getLast",
        "peek",
        "peekFirst",
        "peekLast",
        "element",
        "firstElement",
        "lastElement",
        "empty",
        "trimToSize"
    })
    void beforeRead() {}

    @Precedes({"get", "elementAt", "ensureCapacity"})
    void beforeReadAt(int index) {}

    @Precedes({"indexOf", "lastIndexOf", "search"})
    void beforeSearch(@Nullable Object element) {}

    /** A synchronized wrapper keeps this view from one command to the next. */
    @Precedes("reversed")
    void beforeView() {}

    @Precedes("subList")
    void beforeView(int from, int to) {}

    @Precedes({"add", "addLast", "offer", "offerLast", "addElement", "addIfAbsent"})
    @Nullable Object beforeAddLast(@Nullable Object element) {
        return beforeWrite(list.size(), element);
    }

    @Precedes({"addFirst", "offerFirst"})
    @Nullable Object beforeAddFirst(@Nullable Object element) {
        return beforeWrite(0, element);
    }

    @Precedes("push")
    @Nullable Object beforePush(@Nullable Object element) {
        return beforeWrite(list instanceof Stack ? list.size() : 0, element);
    }

    @Precedes({"add", "set"})
    @Nullable Object beforeWrite(int index, @Nullable Object element) {
        Object stored = takeIn(element);
        beforeWriteAt(index);
        return stored;
    }

    @Precedes("addAll")
    @Nullable Collection<?> beforeAddAll(@Nullable Collection<?> elements) {
        return beforeAddAll(list.size(), elements);
    }

    /** Each list of the JDK begins with {@code toArray} too. */
    @Precedes("addAll")
    @Nullable Collection<?> beforeAddAll(int index, @Nullable Collection<?> elements) {
        if (elements == null) {
            return null;
        }
        List<@Nullable Object> stored = new ArrayList<>(elements);
        stored.replaceAll(this::takeIn);
        beforeWriteAt(index);
        return stored;
    }

    @Precedes({"remove", "removeFirst", "poll", "pollFirst"})
    void beforeRemoveFirst() {
        beforeWriteAt(0);
    }

    @Precedes({"removeLast", "pollLast"})
    void beforeRemoveLast() {
        beforeWriteAt(list.size() - 1);
    }

    @Precedes("pop")
    void beforePop() {
        beforeWriteAt(list instanceof Stack ? list.size() - 1 : 0);
    }

    @Precedes("remove")
    void beforeRemoveAt(int index) {
        beforeWriteAt(index);
    }

    @Precedes({"remove", "removeFirstOccurrence"})
    void beforeRemove(@Nullable Object element) {
        beforeWriteAt(list.indexOf(element));
    }

    @Precedes("replaceAll")
    @Nullable UnaryOperator<@Nullable Object> beforeReplaceAll(@Nullable UnaryOperator<@Nullable Object> operator) {
        saveContent();
        return operator == null ? null : element -> takeIn(operator.apply(handOut(element)));
    }

    @Precedes("sort")
    @Nullable Comparator<@Nullable Object> beforeSort(@Nullable Comparator<@Nullable Object> order) {
        saveContent();
        return order == null ? null : (a, b) -> order.compare(handOut(a), handOut(b));
    }

    @Override
    Iterator<@Nullable Object> iterator() {
        return new WatchedIterator(this, list.iterator()) {
            private int index = -1;

            @Override
            void passed(@Nullable Object element) {
                index++;
            }

            @Override
            void beforeRemove() {
                beforeWriteAt(index);
            }

            @Override
            void afterRemove() {
                index--;
            }
        };
    }

    @Replaces
    ListIterator<@Nullable Object> listIterator() {
        return new WatchedListIterator(this, list.listIterator());
    }

    @Replaces
    ListIterator<@Nullable Object> listIterator(int index) {
        return new WatchedListIterator(this, list.listIterator(index));
    }

    @Replaces
    Iterator<@Nullable Object> descendingIterator() {
        return new WatchedIterator(this, ((Deque<?>) list).descendingIterator());
    }
}
