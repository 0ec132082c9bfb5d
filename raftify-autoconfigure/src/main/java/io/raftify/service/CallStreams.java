package io.raftify.service;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.raftify.client.wire.Answers;
import io.raftify.client.wire.Invocations;
import io.raftify.internal.DaemonThreads;
import io.raftify.replication.remote.StreamedCalls;
import io.raftify.replication.scan.ResolvedNode;
import io.raftify.seam.InternalNode;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.springframework.context.ApplicationContext;

/** Accepts the {@code Invoke} streams of a member, and holds the threads and limits that they share. */
final class CallStreams extends StreamingService implements ServerCallHandler<Invocations, Answers>, AutoCloseable {

    /**
     * @param calls in flight or unanswered; a stream that has that many is not read
     * @param bytes of those calls and their answers
     * @param lifetime after which a stream starts no call. It bounds the use of expired credentials, and must stay well below the
     *     retention of short-lived keys, because a call may wait in the socket of a frozen member.
     * @param linger how long an ending stream waits for its client to read the last answers
     */
    record Limits(
            int streams, int calls, long bytes, int totalCalls, long totalBytes, Duration lifetime, Duration linger) {
        static final Limits DEFAULT =
                new Limits(1024, 1024, 8 << 20, 65_536, 128 << 20, Duration.ofMinutes(2), Duration.ofSeconds(5));
    }

    static final String STOPPING = "The member is stopping. Use another member.";

    private static final int SPARE_THREADS = 256;

    final StreamedCalls calls;
    final UnaryRules rules;
    final RemoteTraces traces;
    final Limits limits;
    final LongSupplier nanos;
    final AtomicLong totalCalls = new AtomicLong();
    final AtomicLong totalBytes = new AtomicLong();
    final ScheduledThreadPoolExecutor timer = DaemonThreads.executor("raftify-service", 1);

    final MemberReports reports;

    private final ServiceAddresses addresses;
    private final Set<CallStream> open = ConcurrentHashMap.newKeySet();
    private final Semaphore spareThreads = new Semaphore(SPARE_THREADS);

    /** The lanes bound its size. */
    private final ExecutorService threads = new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            10,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            timer.getThreadFactory(),
            new ThreadPoolExecutor.DiscardPolicy());

    private volatile boolean stopping;

    CallStreams(StreamedCalls calls, UnaryRules rules, ApplicationContext context, Limits limits, LongSupplier nanos) {
        super(context);
        this.nanos = nanos;
        this.calls = calls;
        this.rules = rules;
        this.limits = limits;
        InternalNode node = context.getBean(ResolvedNode.class).orNull();
        this.addresses = new ServiceAddresses(node, context);
        this.reports = new MemberReports(node, addresses, calls::runningQueries, context.getEnvironment());
        this.traces = new RemoteTraces(context);
    }

    @Override
    public ServerCall.Listener<Invocations> startCall(ServerCall<Invocations, Answers> call, Metadata headers) {
        if (!rules.allowsStreams()) {
            return refuse(
                    call,
                    Status.UNIMPLEMENTED,
                    "The member accepts no streams. Protect raftify.v1.RaftService/Invoke like Call and Query, and set raftify.service.streams=true.");
        }
        CallStream stream = new CallStream(this, call, headers);
        if (!admit(stream)) {
            return refuse(
                    call,
                    Status.ABORTED,
                    stopping ? STOPPING : "The member has its limit of " + limits.streams() + " streams.");
        }
        stream.begin();
        return stream;
    }

    private synchronized boolean admit(CallStream stream) {
        return !stopping && open.size() < limits.streams() && open.add(stream);
    }

    private static ServerCall.Listener<Invocations> refuse(ServerCall<?, ?> call, Status status, String why) {
        call.close(status.withDescription(why), new Metadata());
        return new ServerCall.Listener<>() {};
    }

    Lane lane(boolean blocking) {
        return new Lane(threads, spareThreads, timer, blocking);
    }

    void ended(CallStream stream) {
        open.remove(stream);
    }

    boolean isStopping() {
        return stopping;
    }

    @Override
    void listening(int port) {
        addresses.listening(port);
    }

    @Override
    void setStopping(boolean stopping) {
        synchronized (this) {
            this.stopping = stopping;
        }
        open.forEach(CallStream::flushSoon);
    }

    @Override
    public void close() {
        timer.shutdownNow();
        threads.shutdownNow();
    }
}
