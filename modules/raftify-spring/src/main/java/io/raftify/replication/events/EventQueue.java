package io.raftify.replication.events;

import io.raftify.internal.DaemonThreads;
import io.raftify.node.NodeStatus;
import io.raftify.node.RaftNode;
import io.raftify.replication.Resync;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries the events of commands from the apply thread to the listeners, and replaces every gap with a {@link Resync}. */
public final class EventQueue {

    public static final int CAPACITY = 10_000;

    private static final Logger log = LoggerFactory.getLogger(EventQueue.class);
    private static final long CATCH_UP_POLL_MILLIS = 20;

    /** @param node null on a client */
    private record Connection(@Nullable RaftNode node, Consumer<Object> listeners) {}

    private final ScheduledExecutorService executor = DaemonThreads.executor("raftify-events", 1);
    private final Backlog<Object> queue = new Backlog<>();
    private final UnaryOperator<Object> copy;

    private volatile @Nullable Connection connection;
    private volatile @Nullable Thread dispatcher;

    /** False while the member replays or catches up. */
    private volatile boolean live;

    /** Never decreases: a repair applies entries a second time. */
    private long lastIndex;

    private long lastQueuedIndex;
    private boolean draining;
    private boolean overflowReported;
    private long dropped;

    /** @param copy separates an event from the state, before the next command changes that */
    EventQueue(UnaryOperator<Object> copy) {
        this.copy = copy;
    }

    public void start(RaftNode node, Consumer<Object> listeners) {
        connection = new Connection(node, listeners);
        awaitCatchUp();
    }

    /** Starts on a client, whose events come through {@link #received}. */
    synchronized void startRemote(Consumer<Object> listeners) {
        connection = new Connection(null, listeners);
        live = true;
    }

    /** Queues an event from a member, or a {@link Resync} for null. */
    synchronized void received(long index, @Nullable Object event) {
        if (!live) {
            return;
        }
        if (event == null && queue.peekLast() instanceof Resync) {
            queue.removeLast();
        }
        offer(index, List.of(event != null ? event : new Resync(index)), UnaryOperator.identity());
    }

    public synchronized void stop() {
        connection = null;
        live = false;
        queue.clear();
    }

    public void close() {
        stop();
        executor.shutdownNow();
    }

    synchronized void applied(long index, List<Object> events) {
        if (index <= lastIndex) {
            if (live && !(queue.peekLast() instanceof Resync)) {
                enqueue(index, List.of(new Resync(index)));
            }
            return;
        }
        lastIndex = index;
        if (live && !events.isEmpty()) {
            offer(index, events, copy);
        }
    }

    private void offer(long index, List<Object> events, UnaryOperator<Object> copier) {
        if (queue.size() + events.size() <= CAPACITY) {
            enqueue(index, events.stream().map(copier).toList());
            return;
        }
        dropped += events.size();
        replaceWithResync(index, "more than " + CAPACITY + " were queued");
    }

    private void replaceWithResync(long index, String cause) {
        dropped += queue.size();
        queue.clear();
        enqueue(index, List.of(new Resync(index)));
        if (!overflowReported) {
            overflowReported = true;
            log.warn(
                    "Events up to entry {} were dropped because {}; listeners receive a Resync instead. Move slow work out of the listeners.",
                    index,
                    cause);
        }
    }

    synchronized void restored() {
        if (live) {
            live = false;
            executor.execute(this::awaitCatchUp);
        }
    }

    private void awaitCatchUp() {
        resumeIfCaughtUp();
        if (!live && connection != null) {
            var unused = executor.schedule(this::awaitCatchUp, CATCH_UP_POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Must not be called on the apply thread, since it asks the member. */
    void resumeIfCaughtUp() {
        Connection current = connection;
        if (live || current == null || current.node() == null) {
            return;
        }
        NodeStatus status = current.node().status();
        synchronized (this) {
            if (status.caughtUp() && !live && connection != null) {
                live = true;
                // A standby restores more often than a slow listener reloads.
                if (queue.peekLast() instanceof Resync) {
                    queue.removeLast();
                }
                enqueue(status.appliedIndex(), List.of(new Resync(status.appliedIndex())));
            }
        }
    }

    private void enqueue(long index, List<Object> events) {
        lastQueuedIndex = index;
        queue.addAll(events);
        if (!draining) {
            draining = true;
            executor.execute(this::drain);
        }
    }

    private void drain() {
        dispatcher = Thread.currentThread();
        for (Object event = next(); event != null; event = next()) {
            Connection current = connection;
            if (current != null) {
                current.listeners().accept(event);
            }
        }
    }

    private synchronized @Nullable Object next() {
        draining = !queue.isEmpty();
        overflowReported &= draining;
        while (!queue.isEmpty()) {
            Object event = queue.peekFirst();
            if (event != null) {
                queue.removeFirst();
                return event;
            }
            replaceWithResync(lastQueuedIndex, "the heap had no room for them");
        }
        return null;
    }

    boolean isDispatcherThread() {
        return Thread.currentThread().equals(dispatcher);
    }

    public synchronized int size() {
        return queue.size();
    }

    public synchronized long dropped() {
        return dropped;
    }
}
