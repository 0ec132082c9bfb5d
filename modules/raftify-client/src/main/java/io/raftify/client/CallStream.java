package io.raftify.client;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.ConnectivityState;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.raftify.client.overload.LateCalls;
import io.raftify.client.wire.Answer;
import io.raftify.client.wire.Answers;
import io.raftify.client.wire.Failure;
import io.raftify.client.wire.Invocation;
import io.raftify.client.wire.Invocations;
import io.raftify.client.wire.MemberInfo;
import io.raftify.client.wire.RaftServiceGrpc;
import io.raftify.client.wire.Retry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * One {@code Invoke} stream. Calls wait until the previous frame has left, and then share the next one. A caller or the transport
 * thread writes it, so there is no writer thread. A retired stream takes no more calls, and ends when it has none left. Thread-safe; it
 * never calls gRPC while it holds its lock.
 */
final class CallStream extends ClientCall.Listener<Answers> {

    /** What a frame adds to a call, at most. */
    static final int ENVELOPE_BYTES = 96;

    /** Larger calls are sent alone, so that a member's message limit fails no other call. */
    private static final int FRAME_BYTES = 64 << 10;

    private static final long MAX_AGE_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long MAX_IDLE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** With this threshold, the stream is ready only when all earlier frames have been written to the socket. */
    private static final CallOptions OPTIONS =
            CallOptions.DEFAULT.withExecutor(Runnable::run).withOnReadyThreshold(1);

    private record Waiting(Invocation call, Failover<Answer>.Attempt attempt) {}

    private final Connection member;
    private final Map<String, String> headers;
    private final Metadata metadata = new Metadata();
    private final boolean shared;
    private final ScheduledExecutorService timer;
    private final long opened = System.nanoTime();
    private final Pulse link;
    private final Pulse pulse = new Pulse();

    private final Map<Long, Waiting> unsent = new LinkedHashMap<>();
    private final Map<Long, Waiting> unanswered = new HashMap<>();

    /** The commands that wait until fewer are open. A command is open while it is unsent or unanswered. */
    private final Map<Long, Waiting> heldBack = new LinkedHashMap<>();

    private final LateCalls lateCalls = new LateCalls();
    private int openCommands;
    private long openCommandBytes;
    private long lastId;
    private boolean probing;

    /** Requests to write. The thread that raises it from 0 is the only one that uses the call until it is 0 again. */
    private final AtomicInteger writeRequests = new AtomicInteger();

    private @Nullable ClientCall<Invocations, Answers> call;
    private @Nullable Future<?> checks;
    private boolean halfClosed;

    /** Used only by the timer. */
    private boolean wasDrained;

    private volatile long lastAnswer = opened;
    private volatile long probedAt;

    private volatile boolean accepted;
    private volatile boolean retired;
    private volatile boolean overdue;
    private volatile boolean closed;

    CallStream(Connection member, Map<String, String> headers, boolean shared, ScheduledExecutorService timer) {
        this.member = member;
        this.link = member.link();
        this.headers = headers;
        this.shared = shared;
        this.timer = timer;
        headers.forEach((name, value) -> {
            // gRPC would replace or drop other characters.
            if (!value.chars().allMatch(unit -> unit >= ' ' && unit <= '~')) {
                throw new IllegalArgumentException("The header " + name + " has a value that is not printable ASCII");
            }
            metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
        });
    }

    static boolean canShare(Invocation call, Failover<Answer>.Attempt attempt) {
        return !attempt.alone() && call.getSerializedSize() <= FRAME_BYTES;
    }

    /** Returns what cancels the call, or null if the stream is retired. */
    @Nullable Runnable send(Invocation invocation, Failover<Answer>.Attempt attempt) {
        Long id;
        synchronized (this) {
            if (retired) {
                return null;
            }
            attempt.queuedOn(pulse);
            id = ++lastId;
            Waiting waiting = new Waiting(invocation, attempt);
            if (invocation.getQuery() || (heldBack.isEmpty() && hasRoom())) {
                enqueue(id, waiting);
            } else {
                heldBack.put(id, waiting);
                if (accepted) {
                    attempt.waitForRoom();
                }
            }
            retired = !shared;
        }
        write();
        return () -> cancel(id);
    }

    private boolean hasRoom() {
        return openCommands < Protocol.MAX_OPEN_COMMANDS && openCommandBytes < Protocol.MAX_OPEN_COMMAND_BYTES;
    }

    private void enqueue(Long id, Waiting waiting) {
        unsent.put(id, waiting);
        if (!waiting.call().getQuery()) {
            openCommands++;
            openCommandBytes += waiting.call().getSerializedSize();
        }
    }

    /** Frees the room of a call that was unsent or unanswered. */
    private void release(@Nullable Waiting ended) {
        if (ended != null && !ended.call().getQuery()) {
            openCommands--;
            openCommandBytes -= ended.call().getSerializedSize();
        }
    }

    /** Gives the free room to the commands that are held back, and returns those of them that have waited too long. */
    private synchronized List<Waiting> fillRoom() {
        List<Waiting> late = new ArrayList<>();
        Iterator<Map.Entry<Long, Waiting>> commands = heldBack.entrySet().iterator();
        while (commands.hasNext() && hasRoom()) {
            Map.Entry<Long, Waiting> next = commands.next();
            if (next.getValue().attempt().isRefusedBy(lateCalls)) {
                late.add(next.getValue());
            } else {
                enqueue(next.getKey(), next.getValue());
            }
            commands.remove();
        }
        return late;
    }

    private synchronized boolean canFillRoom() {
        return !heldBack.isEmpty() && hasRoom();
    }

    private void cancel(Long id) {
        synchronized (this) {
            heldBack.remove(id);
            release(unsent.remove(id));
            release(unanswered.remove(id));
        }
        write();
    }

    /** Asks for the member's report. */
    void probe() {
        synchronized (this) {
            probing = true;
            probedAt = probedAt == 0 ? System.nanoTime() | 1 : probedAt;
        }
        write();
    }

    boolean isRetired() {
        return retired;
    }

    void retire() {
        synchronized (this) {
            retired = true;
        }
        write();
    }

    private synchronized boolean isDrained() {
        return retired && !hasCalls();
    }

    private synchronized boolean hasCalls() {
        return !unsent.isEmpty() || !unanswered.isEmpty() || !heldBack.isEmpty();
    }

    /** A channel leaves READY when the member shuts down gracefully, which waits for open streams. */
    private void check() {
        long now = System.nanoTime();
        overdue = wasDrained;
        wasDrained = isDrained();
        if (overdue
                || now - opened > MAX_AGE_NANOS
                || now - lastAnswer > MAX_IDLE_NANOS
                || (accepted && member.channel().getState(false) != ConnectivityState.READY)) {
            retire();
        }
        member.reconnectIfDown(now);
        long asked = probedAt;
        if (asked != 0 && now - asked > PROBE_NANOS && !hasCalls()) {
            member.replaceIfSilent(link, asked);
        }
        if (now - lastAnswer > SILENCE_NANOS && hasCalls()) {
            member.findLeaderElsewhere(headers);
        }
    }

    private void write() {
        if (writeRequests.getAndIncrement() != 0) {
            return;
        }
        for (int seen = 1; seen != 0; seen = writeRequests.addAndGet(-seen)) {
            try {
                if (!closed) {
                    writeFrames(call == null ? open() : call);
                }
            } catch (RuntimeException failed) {
                onClose(Status.INTERNAL.withDescription(failed.toString()).withCause(failed), new Metadata());
                if (call != null) {
                    call.cancel("A frame could not be written", failed);
                }
            }
            if (closed && checks != null) {
                checks.cancel(false);
            }
        }
    }

    private ClientCall<Invocations, Answers> open() {
        // The stream outlives the deadline and the cancellation of the caller that opens it.
        Context caller = Context.ROOT.attach();
        try {
            checks = timer.scheduleWithFixedDelay(this::check, 250, 250, TimeUnit.MILLISECONDS);
            ClientCall<Invocations, Answers> opening = member.channel()
                    .newCall(RaftServiceGrpc.getInvokeMethod(), OPTIONS.withStreamTracerFactory(new Progress()));
            call = opening;
            opening.start(this, metadata);
            opening.request(Integer.MAX_VALUE);
            return opening;
        } finally {
            Context.ROOT.detach(caller);
        }
    }

    private void writeFrames(ClientCall<Invocations, Answers> out) {
        while (accepted && !halfClosed && out.isReady()) {
            fillRoom().forEach(late -> late.attempt().waitedTooLong());
            Invocations frame = nextFrame();
            if (frame != null) {
                out.sendMessage(frame);
            } else if (!canFillRoom()) {
                break;
            }
        }
        if (overdue) {
            out.cancel("The member did not end a stream without calls", null);
        } else if (retired && !halfClosed && isDrained()) {
            halfClosed = true;
            out.halfClose();
        }
    }

    private synchronized @Nullable Invocations nextFrame() {
        if (unsent.isEmpty()) {
            boolean probe = probing;
            probing = false;
            return probe ? Invocations.getDefaultInstance() : null;
        }
        Invocations.Builder frame = Invocations.newBuilder();
        int bytes = 0;
        for (Iterator<Map.Entry<Long, Waiting>> calls = unsent.entrySet().iterator(); calls.hasNext(); ) {
            Map.Entry<Long, Waiting> next = calls.next();
            Waiting waiting = next.getValue();
            bytes += waiting.call().getSerializedSize();
            if (bytes > FRAME_BYTES && frame.getCallsCount() > 0) {
                break;
            }
            Retry retry = waiting.attempt().markSent();
            if (retry != null) {
                long millis = TimeUnit.NANOSECONDS.toMillis(waiting.attempt().nanosLeft());
                unanswered.put(next.getKey(), waiting);
                frame.addCalls(waiting.call().toBuilder()
                        .setRetry(retry)
                        .setId(next.getKey())
                        .setTimeoutMillis((int) Math.max(1, Math.min(millis, Integer.MAX_VALUE))));
            } else {
                release(waiting);
            }
            calls.remove();
        }
        return frame.getCallsCount() == 0 ? null : frame.build();
    }

    /**
     * Calls are written only after the member has accepted the stream. The member can then reject a call that lay in a socket buffer
     * for longer than its idempotency key is kept.
     */
    @Override
    public void onHeaders(Metadata responseHeaders) {
        pulse.beat(responseHeaders.get(Protocol.MEMBER));
        rejectOversized(Objects.requireNonNullElse(pulse.info(), MemberInfo.getDefaultInstance())
                .getMaxRequestBytes());
        synchronized (this) {
            accepted = true;
            // Until now, they have waited for the connection.
            heldBack.values().forEach(waiting -> waiting.attempt().waitForRoom());
        }
        write();
    }

    private void rejectOversized(long limit) {
        List<Waiting> oversized;
        synchronized (this) {
            oversized = unsent.values().stream()
                    .filter(waiting -> limit > 0 && waiting.call().getSerializedSize() > limit - ENVELOPE_BYTES)
                    .toList();
            unsent.values().removeAll(oversized);
            oversized.forEach(this::release);
        }
        oversized.forEach(waiting -> waiting.attempt().tooLarge("its gRPC server accepts " + limit + " bytes"));
    }

    @Override
    public void onReady() {
        write();
    }

    @Override
    public void onMessage(Answers frame) {
        lastAnswer = System.nanoTime();
        probedAt = 0;
        pulse.beat(frame.hasMember() ? frame.getMember() : null);
        member.received(link, headers, frame);
        for (Answer answer : frame.getAnswersList()) {
            Failover<Answer>.Attempt attempt;
            synchronized (this) {
                Waiting answered = unanswered.remove(answer.getId());
                release(answered);
                if (answered != null && !answered.call().getQuery() && !answer.hasFailure()) {
                    lateCalls.answered(answered.attempt().sentAt(), lastAnswer);
                }
                attempt = answered == null ? null : answered.attempt();
            }
            if (attempt != null && answer.getAllowsSession()) {
                attempt.allowsSession();
            }
            if (attempt != null && answer.hasFailure()) {
                Failure failure = answer.getFailure();
                Status status = Status.fromCodeValue(failure.getCode()).withDescription(failure.getMessage());
                attempt.failed(status.asRuntimeException(), failure.getType(), failure.getClusterOverloaded());
            } else if (attempt != null && answer.getFromAdvice()) {
                attempt.rejectedByAdvice(answer);
            } else if (attempt != null) {
                attempt.succeeded(answer);
            }
        }
        if (retired || canFillRoom()) {
            write();
        }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        List<Failover<Answer>.Attempt> lost = new ArrayList<>();
        synchronized (this) {
            retired = true;
            closed = true;
            for (Map<Long, Waiting> calls : List.of(unanswered, unsent, heldBack)) {
                calls.values().forEach(waiting -> lost.add(waiting.attempt()));
                calls.clear();
            }
        }
        member.forget(headers, this);
        write();
        Code code = status.getCode();
        boolean refused = !accepted
                && (code == Code.UNIMPLEMENTED || code == Code.UNAUTHENTICATED || code == Code.PERMISSION_DENIED);
        if (refused && headers.isEmpty()) {
            member.refusedStream();
        }
        if (!accepted && (code == Code.UNIMPLEMENTED || code == Code.ABORTED)) {
            member.refused(link, Connection.describe(status));
        }
        for (Failover<Answer>.Attempt attempt : lost) {
            if (shared && code != Code.UNAVAILABLE && code != Code.OK) {
                // The cause may be the stream itself, or another call in it.
                attempt.sendAlone(refused);
            } else if (code == Code.OK && trailers.containsKey(Protocol.DRAINED)) {
                attempt.unread();

            } else {
                attempt.failed(ofCall(status, refused).asRuntimeException(trailers), "");
            }
        }
    }

    /** What the end of a stream means for a call in it. Only a refusal of the whole stream shows that the call was not applied. */
    private static Status ofCall(Status stream, boolean refused) {
        if (refused && stream.getCode() == Code.UNIMPLEMENTED) {
            return Status.ABORTED.withDescription("the member does not serve clients (" + stream.getDescription()
                    + "). Check the port, set raftify.service.enabled there, and upgrade raftify if it is older");
        }
        if (refused || stream.getCode() == Code.UNAVAILABLE || stream.getCode() == Code.RESOURCE_EXHAUSTED) {
            return stream;
        }
        return Status.UNAVAILABLE
                .withDescription("the stream ended with " + Connection.describe(stream))
                .withCause(stream.getCause());
    }

    /** The first bytes of a large frame are a sign of life too. */
    private final class Progress extends ClientStreamTracer.Factory {

        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata sent) {
            return new ClientStreamTracer() {
                @Override
                public void inboundWireSize(long bytes) {
                    if (accepted) {
                        pulse.beat(null);
                    }
                }
            };
        }
    }
}
