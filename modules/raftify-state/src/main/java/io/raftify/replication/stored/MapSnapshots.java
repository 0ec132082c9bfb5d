package io.raftify.replication.stored;

import io.raftify.node.ReadUnavailableException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Admits the queries that read a snapshot of the stored maps, so that together they hold a bounded part of the heap. Thread-safe. */
public final class MapSnapshots {

    /** Each may need a scratch file. */
    static final int MAX_OPEN = 16;

    private static final int HEAP_SHARE = 4;

    private final List<TableEntries> maps;
    private final long maxHeapBytes;

    @SuppressWarnings("ThreadLocalUsage") // One JVM may run several members.
    private final ThreadLocal<@Nullable MapSnapshot> current = new ThreadLocal<>();

    private final ReentrantLock lock = new ReentrantLock(true);
    private final Condition released = lock.newCondition();

    /** The heap that each admitted snapshot holds. Until it is open, that is an estimate. */
    private final Map<MapSnapshot, Long> admitted = new HashMap<>();

    private long latestBytes;

    MapSnapshots(List<TableEntries> maps) {
        this(maps, Runtime.getRuntime().maxMemory() / HEAP_SHARE);
    }

    MapSnapshots(List<TableEntries> maps, long maxHeapBytes) {
        this.maps = maps;
        this.maxHeapBytes = maxHeapBytes;
    }

    /**
     * Waits until there is room for another snapshot, which the caller must close. Call it without the state lock.
     *
     * @throws ReadUnavailableException if there is no room in time
     */
    public MapSnapshot admit(Duration timeout) {
        lock.lock();
        try {
            for (long left = timeout.toNanos(); !hasRoom(); left = released.awaitNanos(left)) {
                if (left <= 0) {
                    throw new ReadUnavailableException("The snapshot query did not start within " + timeout.toMillis()
                            + " ms, because " + admitted.size() + " others are running and hold "
                            + (heldBytes() >> 20) + " MiB of the heap. Retry later, or run it on another member.");
                }
            }
            MapSnapshot snapshot = new MapSnapshot(this);
            admitted.put(snapshot, latestBytes);
            return snapshot;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new ReadUnavailableException("The caller was interrupted before the state could be read.");
        } finally {
            lock.unlock();
        }
    }

    private boolean hasRoom() {
        return admitted.isEmpty() || (admitted.size() < MAX_OPEN && heldBytes() + latestBytes <= maxHeapBytes);
    }

    private long heldBytes() {
        return admitted.values().stream().mapToLong(Long::longValue).sum();
    }

    List<TableEntries> maps() {
        return maps;
    }

    void opened(MapSnapshot snapshot, long heapBytes) {
        change(() -> {
            admitted.replace(snapshot, heapBytes);
            latestBytes = heapBytes;
        });
    }

    void closed(MapSnapshot snapshot) {
        change(() -> admitted.remove(snapshot));
    }

    private void change(Runnable change) {
        lock.lock();
        try {
            change.run();
            released.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** The snapshot that the current thread reads; null if it reads none. */
    @Nullable MapSnapshot current() {
        return current.get();
    }

    void current(@Nullable MapSnapshot snapshot) {
        current.set(snapshot);
    }
}
