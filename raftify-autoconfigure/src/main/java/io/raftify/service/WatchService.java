package io.raftify.service;

import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.raftify.actuate.Readiness;
import io.raftify.client.wire.Changes;
import io.raftify.client.wire.WatchRequest;
import io.raftify.client.wire.WatchServiceGrpc;
import io.raftify.internal.DaemonThreads;
import io.raftify.node.NodeStatus;
import io.raftify.node.RaftNode;
import io.raftify.replication.events.EventFeed;
import io.raftify.replication.events.Notices;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.util.function.SingletonSupplier;

/** Serves {@code Watch}. One thread writes all streams, and skips a stream whose client has not taken the last frame. */
final class WatchService extends StreamingService implements BindableService, AutoCloseable {

    /** @param maxAge after which a client must authenticate again */
    record Limits(int streams, Duration maxAge, Duration maxStall) {
        static final Limits DEFAULT = new Limits(1_000, Duration.ofMinutes(1), Duration.ofSeconds(30));
    }

    private static final Logger log = LoggerFactory.getLogger(WatchService.class);

    private static final String STOPPING = "the member is shutting down";
    private static final int MAX_REQUEST_BYTES = 64 << 10;
    private static final long TICK_MILLIS = 50;
    private static final long HEARTBEAT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Shorter than a client's patience, so that it learns the reason. */
    private static final Duration ADMISSION_TIMEOUT = Duration.ofSeconds(2);

    /** Long enough for an election, which would otherwise make all clients resynchronize. */
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);

    private static final Changes RESET =
            Changes.newBuilder().setEventsWithheld("reset").build();

    private final UnaryRules rules;
    private final ClusterCheck clusterCheck;
    private final SingletonSupplier<RaftNode> node;
    private final EventFeed feed;
    private final Supplier<String> withheld;
    private final Limits limits;
    private final Semaphore slots;
    private final ScheduledExecutorService thread = DaemonThreads.executor("raftify-watch-streams", 1);
    private final Set<Stream> streams = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean flushQueued = new AtomicBoolean();
    private volatile boolean stopping;

    private @Nullable Future<?> ticks;
    private boolean probing;
    private long lastProbe;
    private long lastUsed;

    /** @param withheld why clients receive no events; empty if they do */
    WatchService(
            ApplicationContext context,
            UnaryRules rules,
            MemberReports reports,
            EventFeed feed,
            Supplier<String> withheld,
            Limits limits) {
        super(context);
        this.rules = rules;
        this.clusterCheck = new ClusterCheck(reports);
        this.node = SingletonSupplier.of(context.getBeanProvider(RaftNode.class)::getIfAvailable);
        this.feed = feed;
        this.withheld = withheld;
        this.limits = limits;
        this.slots = new Semaphore(limits.streams());
    }

    @Override
    public ServerServiceDefinition bindService() {
        MethodDescriptor<WatchRequest, Changes> method = StreamReset.enable(WatchServiceGrpc.getWatchMethod(), RESET);
        ServerServiceDefinition service = ServerServiceDefinition.builder(
                        ServiceDescriptor.newBuilder(WatchServiceGrpc.SERVICE_NAME)
                                .setSchemaDescriptor(
                                        WatchServiceGrpc.getServiceDescriptor().getSchemaDescriptor())
                                .addMethod(method)
                                .build())
                .addMethod(method, (call, headers) -> new Stream(call, headers))
                .build();
        return ServerInterceptors.intercept(service, clusterCheck);
    }

    @Override
    void setStopping(boolean stopping) {
        this.stopping = stopping;
        if (stopping) {
            thread.execute(() -> endAll(STOPPING));
        }
    }

    @Override
    public void close() {
        stopping = true;
        thread.execute(() -> endAll(STOPPING));
        thread.shutdown();
    }

    private void endAll(String reason) {
        List.copyOf(streams).forEach(stream -> stream.end(Status.UNAVAILABLE.withDescription(reason)));
    }

    private void queueFlush() {
        if (flushQueued.compareAndSet(false, true)) {
            thread.execute(() -> {
                flushQueued.set(false);
                flush(false);
            });
        }
    }

    private void tick() {
        long now = System.nanoTime();
        if (!streams.isEmpty()) {
            lastUsed = now;
            flush(true);
            probe(now);
        } else if (now - lastUsed > LINGER_NANOS && ticks != null) {
            // Until now, a client could resume its stream.
            ticks.cancel(false);
            ticks = null;
            feed.stop();
        }
    }

    /** @param progress whether a new index is worth a frame */
    private void flush(boolean progress) {
        try {
            feed.collect();
            // Read afterward, so that it covers the commands of all collected changes.
            long index = node.obtain().applyingIndex();
            long micros = micros(node.obtain().clusterTime());
            streams.forEach(stream -> stream.flush(index, micros, progress));
        } catch (RuntimeException | Error failure) {
            log.debug("The streams of clients were ended.", failure);
            endAll("the member cannot serve the stream: " + failure);
        }
    }

    private static long micros(Instant time) {
        return TimeUnit.SECONDS.toMicros(time.getEpochSecond()) + TimeUnit.NANOSECONDS.toMicros(time.getNano());
    }

    /** A read index proves that this member is in contact with a majority and keeps up with it. */
    private void probe(long now) {
        if (!probing && now - lastProbe >= HEARTBEAT_NANOS) {
            probing = true;
            lastProbe = now;
            checkReady(PROBE_TIMEOUT, problem -> {
                probing = false;
                if (problem != null) {
                    endAll(problem);
                }
            });
        }
    }

    private void checkReady(Duration timeout, Consumer<@Nullable String> then) {
        var unused = CompletableFuture.completedFuture(timeout)
                .thenCompose(node.obtain()::readIndex)
                .whenCompleteAsync((index, failure) -> then.accept(problem(failure != null)), thread);
    }

    private @Nullable String problem(boolean readFailed) {
        NodeStatus status = node.obtain().status();
        Readiness readiness = Readiness.of(status);
        boolean electing = status.leaderId() == null && status.failure() == null && status.parked() == null;
        if (readFailed) {
            return readiness.ready() ? "the member cannot confirm that it is up to date" : readiness.reason();
        }
        return readiness.ready() || electing ? null : readiness.reason();
    }

    private final class Stream extends ServerCall.Listener<WatchRequest> {

        private final ServerCall<WatchRequest, Changes> call;
        private final Metadata headers;
        private final long opened = System.nanoTime();
        private final AtomicBoolean holdsSlot = new AtomicBoolean();

        private EventFeed.@Nullable Cursor cursor;
        private boolean wantsEvents;
        private boolean ended;
        private long lastSent = opened;
        private long sentIndex = -1;

        Stream(ServerCall<WatchRequest, Changes> call, Metadata headers) {
            this.headers = headers;
            this.call = call;
            // The call is then ready only if nothing is buffered, so that closing it cannot wait for the client.
            call.setOnReadyThreshold(1);
            Status refusal;
            if (stopping) {
                refusal = Status.UNAVAILABLE.withDescription(STOPPING);
            } else if (node.get() == null) {
                refusal = Status.UNAVAILABLE.withDescription("the application has no member; check raftify.enabled");
            } else if (!rules.allowsStreams()) {
                refusal = Status.FAILED_PRECONDITION.withDescription("the member serves no streams; protect "
                        + WatchServiceGrpc.SERVICE_NAME + " like Query, and set raftify.service.streams=true");
            } else if (!slots.tryAcquire()) {
                refusal = Status.RESOURCE_EXHAUSTED.withDescription(
                        "the member already serves " + limits.streams() + " streams; add a learner");
            } else {
                holdsSlot.set(true);
                thread.execute(this::register);
                call.request(1);
                return;
            }
            call.close(refusal, new Metadata());
        }

        private void register() {
            streams.add(this);
            feed.streams(streams.size());
            if (stopping) {
                endAll(STOPPING);
            } else if (ticks == null) {
                ticks = thread.scheduleWithFixedDelay(
                        WatchService.this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
            }
            lastUsed = System.nanoTime();
        }

        @Override
        public void onMessage(WatchRequest request) {
            try {
                Credentials unused = rules.admit(true, call, headers);
            } catch (StatusRuntimeException denied) {
                thread.execute(() -> end(denied.getStatus()));
                return;
            }
            thread.execute(() -> {
                if (request.getSerializedSize() > MAX_REQUEST_BYTES || request.getTopicsCount() > Notices.MAX_TOPICS) {
                    end(Status.INVALID_ARGUMENT.withDescription("the request names too many types or topics"));
                } else {
                    // The member has then applied all that the client saw elsewhere, so no event is delivered twice.
                    checkReady(ADMISSION_TIMEOUT, problem -> admit(request, problem));
                }
            });
        }

        private void admit(WatchRequest request, @Nullable String problem) {
            if (problem != null) {
                end(Status.UNAVAILABLE.withDescription(problem));
            } else if (!ended) {
                call.sendHeaders(new Metadata());
                wantsEvents = request.getEventTypesCount() > 0;
                cursor = feed.open(request, !withheld.get().isEmpty(), WatchService.this::queueFlush);
                lastSent = System.nanoTime() - HEARTBEAT_NANOS;
                queueFlush();
            }
        }

        void flush(long index, long micros, boolean progress) {
            long now = System.nanoTime();
            if (cursor == null || !call.isReady()) {
                if (now - lastSent > limits.maxStall().toNanos()) {
                    end(Status.UNAVAILABLE.withDescription("the client has stalled"));
                }
            } else if (!cursor.isValid()) {
                end(Status.UNAVAILABLE.withDescription("the member has replaced its state with a snapshot"));
            } else if (now - opened > limits.maxAge().toNanos() && sentIndex >= 0) {
                end(Status.OK);
            } else {
                Changes.Builder frame =
                        cursor.read(now - lastSent >= HEARTBEAT_NANOS || (progress && index != sentIndex));
                if (frame != null) {
                    lastSent = now;
                    sentIndex = index;
                    call.sendMessage(frame.setIndex(index)
                            .setTimeMicros(micros)
                            .setEventsWithheld(wantsEvents ? withheld.get() : "")
                            .build());
                }
            }
        }

        void end(Status status) {
            if (ended) {
                return;
            }
            forget();
            if (cursor != null && !call.isReady()) {
                call.sendMessage(RESET);
            } else {
                call.close(status, new Metadata());
            }
        }

        private void forget() {
            ended = true;
            streams.remove(this);
            feed.streams(streams.size());
        }

        @Override
        public void onReady() {
            queueFlush();
        }

        @Override
        public void onCancel() {
            onComplete();
        }

        @Override
        public void onComplete() {
            if (holdsSlot.getAndSet(false)) {
                slots.release();
                thread.execute(this::forget);
            }
        }
    }
}
