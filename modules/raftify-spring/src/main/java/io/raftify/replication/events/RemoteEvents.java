package io.raftify.replication.events;

import io.raftify.client.ClusterConnection;
import io.raftify.client.ClusterWatch;
import io.raftify.client.wire.Changes;
import io.raftify.client.wire.WatchRequest;
import io.raftify.internal.DaemonThreads;
import io.raftify.internal.StartupWait;
import io.raftify.node.ReadUnavailableException;
import io.raftify.replication.Resync;
import io.raftify.replication.support.FailureLog;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationContext;

/**
 * Feeds a client's listeners, notices, waiters and clock from a {@code Watch} stream, which it opens once one of them needs it.
 * Thread-safe.
 */
public final class RemoteEvents {

    private static final Logger log = LoggerFactory.getLogger(RemoteEvents.class);
    private static final long STARTUP_WAIT_SECONDS = 5;
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The client's connection. {@code seen} makes later queries read at least the state at an index. */
    public record Cluster(
            ClusterConnection connection, Supplier<Map<String, String>> headers, LongConsumer seen, Duration timeout) {}

    private final EventQueue events;
    private final StateWaiters waiters;
    private final Notices notices;
    private final RemoteClock clock = new RemoteClock(System::nanoTime);

    private volatile @Nullable Session session;
    private volatile @Nullable String problem;

    RemoteEvents(EventQueue events, StateWaiters waiters, Notices notices) {
        this.events = events;
        this.waiters = waiters;
        this.notices = notices;
    }

    /** Waits briefly for the stream, so that listeners see the events of the application's first commands. */
    public void start(Cluster cluster, ApplicationContext context, Consumer<Object> listeners) {
        events.startRemote(listeners);
        Session running = session;
        if (running != null) {
            running.thread.execute(running::restarted);
            return;
        }
        // Lazy listeners are created on this thread, and a failure fails the start.
        Session started = new Session(cluster, context, ListenerTypes.of(context));
        session = started;
        waiters.checkRemotely(started::demand);
        notices.onSubscription(() -> started.thread.execute(started::refresh));
        var unused = started.thread.scheduleWithFixedDelay(started::refresh, 0, 1, TimeUnit.SECONDS);
        // An interrupt from before the wait is no shutdown, and must not cancel the start.
        if (!Thread.currentThread().isInterrupted()) {
            StartupWait.optional(() -> started.settled.getCount() == 0, Duration.ofSeconds(STARTUP_WAIT_SECONDS));
        }
    }

    public void close() {
        Session running = session;
        session = null;
        if (running != null) {
            running.thread.execute(() -> {
                running.watch.close();
                running.thread.shutdownNow();
            });
        }
    }

    /** Why the stream does not deliver; null if it does, or if nothing needs it. */
    public @Nullable String problem() {
        return problem;
    }

    /** Cluster time. Waits for the first frame, at most for the timeout of a call. */
    public Instant time() {
        Session running = session;
        Instant time = null;
        if (running != null) {
            running.demand();
            try {
                time = clock.instant(running.cluster.timeout().toNanos());
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
        }
        if (time == null) {
            throw new ReadUnavailableException("Cluster time is not available: "
                    + (running == null
                            ? "the application is not running. Read the clock after it has started."
                            : "no member has reported it to this client yet (" + problem + "). Retry later."));
        }
        return time;
    }

    /** Confined to its thread, except for {@link #demand()}. */
    private final class Session implements ClusterWatch.Observer {

        final ScheduledExecutorService thread = DaemonThreads.executor("raftify-client-watch", 1);
        final CountDownLatch settled = new CountDownLatch(1);
        final Cluster cluster;
        final ClusterWatch watch;

        private final ApplicationContext context;
        private final EventCodec codec = new EventCodec();
        private volatile boolean demanded;

        private Set<Class<?>> types;
        private Map<String, Notices.Listener> topics = Map.of();
        private boolean opened;
        private boolean live;
        private boolean warned;
        private String withheld = "";
        private long nextWarning = System.nanoTime();
        private long index;

        Session(Cluster cluster, ApplicationContext context, Set<Class<?>> types) {
            this.types = types;
            this.cluster = cluster;
            this.context = context;
            this.watch = new ClusterWatch(cluster.connection(), thread, this);
        }

        void demand() {
            if (!demanded) {
                demanded = true;
                thread.execute(this::refresh);
            }
        }

        void restarted() {
            if (live) {
                events.received(index, null);
            }
        }

        /** Repeated, because Spring does not report a listener that is added later. */
        void refresh() {
            try {
                types = ListenerTypes.of(context);
            } catch (RuntimeException | LinkageError failure) {
                // A context that is closing creates no more beans.
                log.debug("The event listeners cannot be listed.", failure);
            }
            topics = notices.listeners();
            if (!opened && !demanded && types.isEmpty() && topics.isEmpty() && waiters.size() == 0) {
                settled.countDown();
                return;
            }
            if (!opened) {
                opened = true;
                problem = "the first connection is in progress";
            }
            watch.watch(WatchRequest.newBuilder()
                    .addAllEventTypes(types.stream()
                            .filter(type -> type != Resync.class)
                            .map(Class::getName)
                            .sorted()
                            .toList())
                    .addAllTopics(topics.keySet().stream().sorted().toList())
                    .build());
            if (!live) {
                // Queries may work although the stream does not.
                waiters.stateChanged();
            }
        }

        @Override
        public Map<String, String> headers() {
            return cluster.headers().get();
        }

        @Override
        public void received(Changes frame) {
            clock.report(frame.getTimeMicros());
            boolean advanced = frame.getMissed() || frame.getIndex() != index;
            index = frame.getIndex();
            cluster.seen().accept(index);
            noteLive(frame.getEventsWithheld());
            if (frame.getMissed()) {
                events.received(index, null);
                topics.values().forEach(listener -> isolate(listener::missed));
            }
            for (Changes.Change change : frame.getChangesList()) {
                if (change.hasEvent()) {
                    events.received(index, codec.read(change.getEvent(), types, context.getClassLoader()));
                } else {
                    Notices.Listener listener = topics.get(change.getNotice().getTopic());
                    if (listener != null) {
                        isolate(() -> listener.received(change.getNotice().getText()));
                    }
                }
            }
            if (advanced) {
                waiters.stateChanged();
            }
            settled.countDown();
        }

        private void noteLive(String reason) {
            live = true;
            if (warned) {
                warned = false;
                log.info("The stream of events from the cluster is open.");
            }
            if (!reason.isEmpty() && !reason.equals(withheld)) {
                log.error("Listeners receive a Resync in place of each event: {}", reason);
            }
            withheld = reason;
            problem = reason.isEmpty() ? null : reason;
        }

        @Override
        public void failed(String reason, boolean everywhere) {
            live = false;
            problem = reason;
            if (everywhere) {
                settled.countDown();
                if (System.nanoTime() - nextWarning >= 0) {
                    nextWarning = System.nanoTime() + WARNING_INTERVAL_NANOS;
                    warned = true;
                    log.warn(
                            "No member serves the stream of events: {}. The client keeps trying, and listeners receive a Resync if they miss events.",
                            reason);
                }
            }
        }

        private void isolate(Runnable listener) {
            try {
                listener.run();
            } catch (Throwable failure) {
                FailureLog.warn(log, "A listener failed on a notice from the cluster.", failure);
            }
        }
    }
}
