package io.raftify.replication.events;

import java.lang.ref.SoftReference;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A queue whose items the garbage collector takes before the heap runs out. Only the collector knows what they cost, because they can
 * share objects with each other and with the state. A lost item keeps its place, and reads as null. Thread-safe.
 *
 * <p>Each item has its own soft reference, so that a thread which is using the queue does not keep all items alive. The JVM also
 * clears a soft reference that is merely old, and measures its age from the collection before its last use. So the items are refreshed
 * every second, and at the first addition after a collection.
 *
 * <p>Refreshing does not always come in time. So items with only {@linkplain EventSize small events} are never lost, up to a share of
 * the heap.
 */
final class Backlog<T> {

    /** Uses the JDK's delay thread, because the work is short and never blocks. */
    private static final Executor NEXT_SECOND = CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run);

    // Shares of the maximum heap that are in use, garbage included.
    private static final double ROOMY = 0.5;
    private static final double NEARLY_FULL = 0.9;

    /** The three backlogs of a member together reserve at most a sixteenth of the heap. */
    private static final long MAX_RESERVED_BYTES = Runtime.getRuntime().maxMemory() / 48;

    private final Function<T, List<?>> eventsOf;
    private final Deque<Item<T>> items = new ArrayDeque<>();
    private WeakReference<Object> untilCollection = new WeakReference<>(new Object());
    private boolean scheduled;
    private long reservedBytes;

    private static final class Item<T> {

        /** Null for an item that is never lost. */
        private final @Nullable SoftReference<T> soft;

        private final long reservedBytes;
        private @Nullable T strong;

        Item(T value, boolean losable, long reservedBytes) {
            this.reservedBytes = reservedBytes;
            this.soft = losable ? new SoftReference<>(value) : null;
            this.strong = losable ? null : value;
        }

        @Nullable T get() {
            return soft != null ? soft.get() : strong;
        }

        void refresh(double usedHeap) {
            if (soft != null) {
                // A concurrent collector keeps what is read during its cycle, even if the heap then runs out.
                T value = usedHeap < NEARLY_FULL ? soft.get() : null;
                strong = usedHeap < ROOMY ? value : null;
            }
        }
    }

    /** Each item is one event. */
    Backlog() {
        this(List::of);
    }

    Backlog(Function<T, List<?>> eventsOf) {
        this.eventsOf = eventsOf;
    }

    /** Items that find the queue empty are never lost, so a reader that keeps up misses nothing. */
    synchronized void addAll(List<? extends T> added) {
        if (untilCollection.refersTo(null)) {
            refresh();
        }
        boolean behind = !items.isEmpty();
        double usedHeap = behind ? usedHeap() : 0;
        for (T value : added) {
            Item<T> item = behind ? waitingItem(value) : new Item<>(value, /* losable= */ false, 0);
            item.refresh(usedHeap);
            reservedBytes += item.reservedBytes;
            items.add(item);
        }
        if (behind && !scheduled) {
            scheduled = true;
            refreshLater(new WeakReference<>(this));
        }
    }

    private Item<T> waitingItem(T value) {
        long bytes = 0;
        for (Object event : eventsOf.apply(value)) {
            OptionalInt size = EventSize.ifSmall(event);
            if (size.isEmpty() || reservedBytes + bytes + size.getAsInt() > MAX_RESERVED_BYTES) {
                return new Item<>(value, /* losable= */ true, 0);
            }
            bytes += size.getAsInt();
        }
        return new Item<>(value, /* losable= */ false, bytes);
    }

    /** Returns null if the queue is empty or the item is lost. */
    synchronized @Nullable T peekFirst() {
        return items.isEmpty() ? null : items.getFirst().get();
    }

    /** Returns null if the queue is empty or the item is lost. */
    synchronized @Nullable T peekLast() {
        return items.isEmpty() ? null : items.getLast().get();
    }

    synchronized void removeFirst() {
        reservedBytes -= items.removeFirst().reservedBytes;
    }

    synchronized void removeLast() {
        reservedBytes -= items.removeLast().reservedBytes;
    }

    synchronized void clear() {
        items.clear();
        reservedBytes = 0;
    }

    synchronized int size() {
        return items.size();
    }

    synchronized boolean isEmpty() {
        return items.isEmpty();
    }

    /** The reference is weak, so that the queue of a closed application can be collected. */
    private static void refreshLater(WeakReference<Backlog<?>> reference) {
        NEXT_SECOND.execute(() -> {
            Backlog<?> backlog = reference.get();
            if (backlog != null && backlog.refreshOnSchedule()) {
                refreshLater(reference);
            }
        });
    }

    /** Returns whether the schedule continues. */
    private synchronized boolean refreshOnSchedule() {
        refresh();
        scheduled = !items.isEmpty();
        return scheduled;
    }

    private static double usedHeap() {
        Runtime runtime = Runtime.getRuntime();
        return (double) (runtime.totalMemory() - runtime.freeMemory()) / runtime.maxMemory();
    }

    private void refresh() {
        double usedHeap = usedHeap();
        for (Item<T> item : items) {
            item.refresh(usedHeap);
        }
        untilCollection = new WeakReference<>(new Object());
    }
}
