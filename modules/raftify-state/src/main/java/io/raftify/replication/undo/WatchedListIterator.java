package io.raftify.replication.undo;

import java.util.ListIterator;
import org.jspecify.annotations.Nullable;

/** Hands out the elements of a list's iterator, and notes its writes. */
final class WatchedListIterator extends WatchedIterator implements ListIterator<@Nullable Object> {

    private final ListWatcher list;
    private final ListIterator<@Nullable Object> positions;
    private boolean forward;

    WatchedListIterator(ListWatcher list, ListIterator<@Nullable Object> positions) {
        super(list, positions);
        this.list = list;
        this.positions = positions;
    }

    @Override
    void passed(@Nullable Object element) {
        forward = true;
    }

    @Override
    void beforeRemove() {
        beforeWriteAt(indexOfLastReturned());
    }

    private int indexOfLastReturned() {
        return forward ? positions.previousIndex() : positions.nextIndex();
    }

    private void beforeWriteAt(int index) {
        if (isFollowed()) {
            list.beforeWriteAt(index);
        } else {
            list.saveContent();
        }
    }

    @Override
    public @Nullable Object previous() {
        Object element = positions.previous();
        forward = false;
        return shown(element);
    }

    @Override
    public void set(@Nullable Object element) {
        Object stored = list.takeIn(element);
        beforeWriteAt(indexOfLastReturned());
        positions.set(stored);
    }

    @Override
    public void add(@Nullable Object element) {
        Object stored = list.takeIn(element);
        beforeWriteAt(positions.nextIndex());
        positions.add(stored);
    }

    @Override
    public boolean hasPrevious() {
        return positions.hasPrevious();
    }

    @Override
    public int nextIndex() {
        return positions.nextIndex();
    }

    @Override
    public int previousIndex() {
        return positions.previousIndex();
    }
}
