package io.raftify.service;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.raftify.client.Protocol;
import io.raftify.client.wire.Answer;
import io.raftify.client.wire.Answers;
import io.raftify.client.wire.Invocation;
import io.raftify.client.wire.Invocations;
import io.raftify.client.wire.MemberInfo;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.replication.remote.CallOrigin;
import io.raftify.replication.remote.CallScopes;
import io.raftify.replication.remote.Failures;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * One {@code Invoke} stream: reads calls while the client is within its limits, and sends their answers in batches. gRPC's callbacks only
 * schedule work, because they may run on a transport thread.
 */
final class CallStream extends ServerCall.Listener<Invocations> {

    /** See {@link StreamReset}. No real answer lacks a result. */
    static final Answers RESET =
            Answers.newBuilder().addAnswers(Answer.getDefaultInstance()).build();

    /** gRPC's default limit for a message, less the envelope of an answer. */
    private static final int LARGEST_ANSWER = (4 << 20) - 64;

    private static final int FRAME_BYTES = 256 << 10;
    private static final int MAX_FRAME_CALLS = 10_000;

    /**
     * Frames that are read ahead while they are small, and by which a stream can exceed its limits. Reading one at a time would pass a
     * few calls at a time to the log, and each such group costs a sync and a round of messages.
     */
    private static final int READ_AHEAD = 16;

    /** A few small calls and all small answers are exempt from the shared limits, so that a busy client does not end others' leases. */
    private static final int SMALL_BYTES = 1024;

    private static final int FEW_CALLS = 16;

    private static final long HEARTBEAT_MILLIS = 100;

    private final CallStreams member;
    private final ServerCall<Invocations, Answers> call;
    private final Metadata headers;
    private final long expiry;
    private final Lane quick;
    private final Lane blocking;

    /** Its own lane, because slow calls may hold all threads of the others. */
    private final Lane heartbeat;

    private final boolean wantsReports;
    private final Origin commands = new Origin(false);
    private final Origin queries = new Origin(true);
    private final AtomicBoolean flushDue = new AtomicBoolean();
    private volatile @Nullable Credentials credentials;
    private volatile @Nullable Future<?> expiryTimer;
    private volatile boolean halfClosed;
    private volatile boolean ended;

    /** Whether so many answers wait for the client that no more are computed. */
    private volatile boolean congested;

    /** Frames that were received; only gRPC's callbacks write it. */
    private volatile long received;

    // Guarded by this.
    private final Queue<Answer> unsent = new ArrayDeque<>();
    private final Queue<Runnable> deferred = new ArrayDeque<>();
    private @Nullable MemberInfo reported;
    private boolean beating;
    private boolean sentSinceBeat;
    private long requested;
    private long accepted;
    private int window = 1;
    private int inFlight;
    private long callBytes;
    private long answerBytes;
    private long bufferedBytes;
    private boolean roleAsked;
    private boolean lingering;
    private boolean closed;

    CallStream(CallStreams member, ServerCall<Invocations, Answers> call, Metadata headers) {
        this.member = member;
        this.call = call;
        this.headers = headers;
        this.expiry = member.nanos.getAsLong() + member.limits.lifetime().toNanos();
        this.quick = member.lane(false);
        this.blocking = member.lane(true);
        this.heartbeat = member.lane(false);
        this.wantsReports = headers.containsKey(Protocol.CLIENT);
    }

    /** Acknowledges the stream: a client sends no call before it knows when the lifetime began. */
    void begin() {
        synchronized (this) {
            call.sendHeaders(new Metadata());
            requested = 1;
            call.request(1);
        }
        expiryTimer = member.timer.schedule(this::flushSoon, expiry - member.nanos.getAsLong(), TimeUnit.NANOSECONDS);
    }

    @Override
    @SuppressWarnings("NonAtomicVolatileUpdate") // gRPC serializes its callbacks.
    public void onMessage(Invocations frame) {
        if (credentials == null) {
            credentials = Credentials.current();
        }
        received++;
        quick.execute(() -> accept(frame));
    }

    @Override
    public void onHalfClose() {
        halfClosed = true;
        flushSoon();
    }

    @Override
    public void onReady() {
        flushSoon();
    }

    @Override
    public void onCancel() {
        onComplete();
    }

    @Override
    public void onComplete() {
        ended = true;
        Future<?> timer = expiryTimer;
        if (timer != null) {
            timer.cancel(false);
        }
        flushSoon();
    }

    private synchronized void accept(Invocations frame) {
        accepted++;
        window = frame.getSerializedSize() <= FRAME_BYTES / READ_AHEAD ? READ_AHEAD : 1;
        roleAsked |= frame.getCallsCount() == 0;
        if (frame.getCallsCount() > MAX_FRAME_CALLS) {
            close(Status.INVALID_ARGUMENT.withDescription("A frame may have at most " + MAX_FRAME_CALLS + " calls."));
        }
        for (int i = 0; i < frame.getCallsCount() && !closed; i++) {
            Invocation next = frame.getCalls(i);
            int size = next.getSerializedSize();
            long calls = member.totalCalls.incrementAndGet();
            long bytes = member.totalBytes.addAndGet(size);
            callBytes += size;
            inFlight++;
            if ((calls > member.limits.totalCalls() || bytes > member.limits.totalBytes())
                    && (inFlight > FEW_CALLS || size > SMALL_BYTES)) {
                answer(next, Failures.retryLater(next, "The member has too many calls of clients in flight."));
            } else {
                whenUncongested(quick, () -> start(next));
            }
        }
        if (wantsReports && !beating) {
            scheduleBeat();
        }
        flushSoon();
    }

    private void whenUncongested(Lane lane, Runnable step) {
        lane.execute(() -> {
            if (!congested || !defer(() -> whenUncongested(lane, step))) {
                step.run();
            }
        });
    }

    private synchronized boolean defer(Runnable step) {
        return congested && deferred.add(step);
    }

    /** A stream without waiting answers always proceeds, so that a slow client cannot stall another. */
    private void updateCongestion() {
        congested = !ended
                && (answerBytes >= member.limits.bytes()
                        || (answerBytes > FRAME_BYTES && member.totalBytes.get() > member.limits.totalBytes() / 2));
        while (!congested && !deferred.isEmpty()) {
            deferred.remove().run();
        }
    }

    private void scheduleBeat() {
        beating = inFlight > 0 && !ended && !closed;
        if (beating) {
            var unused =
                    member.timer.schedule(() -> heartbeat.execute(this::beat), HEARTBEAT_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Shows the client that its calls are being worked on. */
    private synchronized void beat() {
        if (!sentSinceBeat && inFlight > 0) {
            roleAsked = true;
            flush();
        }
        sentSinceBeat = false;
        scheduleBeat();
    }

    private void start(Invocation next) {
        Origin origin = next.getQuery() ? queries : commands;
        String refusal = refusal();
        if (refusal != null) {
            answer(next, Failures.retryLater(next, refusal));
            return;
        }
        try {
            origin.admit();
        } catch (StatusRuntimeException denied) {
            answer(next, Failures.answer(next.getId(), denied.getStatus()));
            return;
        }
        member.calls.start(next, origin, answer -> answer(next, answer));
    }

    private @Nullable String refusal() {
        if (member.isStopping()) {
            return CallStreams.STOPPING;
        }
        return ended || member.nanos.getAsLong() - expiry >= 0 ? "The stream has expired. Open a new one." : null;
    }

    private synchronized void answer(Invocation request, Answer full) {
        int released = request.getSerializedSize();
        inFlight--;
        callBytes -= released;
        member.totalCalls.decrementAndGet();
        Answer answer = withinLimits(request, full);
        unsent.add(answer);
        answerBytes += answer.getSerializedSize();
        member.totalBytes.addAndGet((long) answer.getSerializedSize() - released);
        updateCongestion();
        flushSoon();
    }

    private Answer withinLimits(Invocation request, Answer answer) {
        int size = answer.getSerializedSize();
        if (size > LARGEST_ANSWER) {
            return Failures.answer(
                    request.getId(),
                    Failures.undeliverable(
                            request.getQuery(), "has " + size + " bytes, and a stream carries 4 MiB. Return less."));
        }
        if (size <= SMALL_BYTES || member.totalBytes.get() + size <= member.limits.totalBytes()) {
            return answer;
        }
        String why = "The answer was dropped, because clients read their answers too slowly.";
        return request.getQuery()
                ? Failures.retryLater(request, why)
                : Failures.answer(request.getId(), new OutcomeUnknownException(why));
    }

    /** The flush queues behind the tasks that are due, so their answers share a frame. */
    void flushSoon() {
        if (flushDue.compareAndSet(false, true)) {
            quick.execute(this::flush);
        }
    }

    private synchronized void flush() {
        flushDue.set(false);
        // A stream is ready when the transport has written the previous frame.
        while (ended || (!closed && call.isReady())) {
            answerBytes -= bufferedBytes;
            member.totalBytes.addAndGet(-bufferedBytes);
            bufferedBytes = 0;
            if (roleAsked && !ended) {
                // An empty frame asks whether this member is the leader.
                roleAsked = false;
                write(Answers.newBuilder());
            }
            if (unsent.isEmpty()) {
                break;
            }
            send();
        }
        updateCongestion();
        boolean lastFrameRead = halfClosed; // Read first: gRPC reports it after that frame.
        boolean idle = inFlight == 0 && accepted == received;
        if (ended) {
            if (idle) {
                member.ended(this);
            }
        } else if (idle && (lastFrameRead || refusal() != null)) {
            finish();
        } else if (congested && refusal() != null) {
            linger();
        } else if (!closed
                && requested - accepted <= window / 2
                && inFlight + unsent.size() < member.limits.calls()
                && callBytes + answerBytes < member.limits.bytes()) {
            int frames = window - (int) (requested - accepted);
            requested += frames;
            call.request(frames);
        }
    }

    private void finish() {
        if (unsent.isEmpty() && call.isReady()) {
            close(Status.OK);
        } else {
            linger();
        }
    }

    private void linger() {
        if (!closed && !lingering) {
            lingering = true;
            long linger = member.limits.linger().toNanos();
            var unused = member.timer.schedule(() -> quick.execute(this::reset), linger, TimeUnit.NANOSECONDS);
        }
    }

    private synchronized void reset() {
        if (!closed && !ended) {
            closed = true;
            call.sendMessage(RESET);
        }
    }

    private void send() {
        Answers.Builder frame = Answers.newBuilder();
        int size = 0;
        while (!unsent.isEmpty() && (size == 0 || size + unsent.element().getSerializedSize() <= FRAME_BYTES)) {
            Answer answer = unsent.remove();
            size += answer.getSerializedSize();
            frame.addAnswers(answer);
        }
        bufferedBytes += size;
        if (!ended) {
            write(frame);
        }
    }

    private void write(Answers.Builder frame) {
        MemberInfo report = member.reports.current();
        // A single large answer leaves no room in its frame.
        if (wantsReports
                && report != null
                && !report.equals(reported)
                && bufferedBytes <= LARGEST_ANSWER - FRAME_BYTES) {
            reported = report;
            frame.setMember(report);
        }
        sentSinceBeat = true;
        call.sendMessage(frame.setLeader(report != null && report.getLeader()).build());
    }

    private void close(Status status) {
        if (!closed) {
            closed = true;
            Metadata trailers = new Metadata();
            if (status.isOk()) {
                trailers.put(Protocol.DRAINED, "true");
            }
            call.close(status, trailers);
        }
    }

    /** The commands or the queries of this stream, which the server's rules may treat differently. */
    private final class Origin implements CallOrigin {

        private final boolean query;
        private final CallScopes scopes = new CallScopes();
        private volatile @Nullable Credentials admitted;

        Origin(boolean query) {
            this.query = query;
        }

        synchronized void admit() {
            if (admitted == null) {
                Objects.requireNonNull(credentials).run(() -> admitted = member.rules.admit(query, call, headers));
            }
        }

        @Override
        public Executor quick() {
            return query ? step -> whenUncongested(quick, step) : quick;
        }

        @Override
        public Executor blocking() {
            return step -> whenUncongested(blocking, step);
        }

        @Override
        public CallScopes scopes() {
            return scopes;
        }

        @Override
        public void runAs(Invocation request, Runnable step) {
            Objects.requireNonNull(admitted).run(() -> member.traces.continueTrace(request, step));
        }

        @Override
        public @Nullable String refusal() {
            return CallStream.this.refusal();
        }

        @Override
        public @Nullable Status denial(Exception failure) {
            return BeanService.SECURED ? SecurityStatus.of(failure) : null;
        }
    }
}
