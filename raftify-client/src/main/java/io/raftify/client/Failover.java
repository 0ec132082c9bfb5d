package io.raftify.client;

import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.raftify.client.CallFailedException.Fate;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The attempts of one request. The next member is tried when an attempt fails or has used its share of the timeout. A slow attempt
 * continues meanwhile, and the first result wins.
 */
final class Failover<T> {

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final Set<Code> RETRYABLE = EnumSet.of(
            Code.ABORTED, Code.UNAVAILABLE, Code.DEADLINE_EXCEEDED, Code.CANCELLED, Code.INTERNAL, Code.UNKNOWN);

    private static final Set<Code> NOT_APPLIED = EnumSet.of(
            Code.ABORTED, Code.INVALID_ARGUMENT, Code.PERMISSION_DENIED, Code.UNAUTHENTICATED, Code.UNIMPLEMENTED);

    /** Sends the request once. The future must complete within the time left. */
    interface Request<R> {
        ListenableFuture<R> send(Channel member, long nanosLeft);
    }

    private record Attempt<R>(int member, long begun, ListenableFuture<R> result) {}

    private final List<Connection> members;
    private final AtomicInteger preferred;
    private final Request<T> request;
    private final long share;
    private final long end;
    private final Map<Integer, Attempt<T>> inFlight = new HashMap<>();
    private final BlockingQueue<Attempt<T>> ended;
    private int next;
    private long nextStart = System.nanoTime();
    private boolean maybeApplied;

    Failover(List<Connection> members, AtomicInteger preferred, Duration timeout, Request<T> request) {
        this.members = members;
        this.preferred = preferred;
        this.request = request;
        this.share = timeout.toNanos() / members.size();
        this.end = nextStart + timeout.toNanos();
        this.ended = new ArrayBlockingQueue<>(members.size());
        this.next = preferred.get();
    }

    T run() {
        try {
            while (true) {
                boolean mayStart = inFlight.isEmpty() || (inFlight.size() < members.size() && end - nextStart > 0);
                Attempt<T> attempt =
                        mayStart ? ended.poll(nextStart - System.nanoTime(), TimeUnit.NANOSECONDS) : ended.take();
                if (attempt == null) {
                    start();
                    continue;
                }
                inFlight.remove(attempt.member());
                try {
                    T result = attempt.result().get();
                    preferred.set(attempt.member());
                    return result;
                } catch (ExecutionException failed) {
                    retryOrThrow(attempt, Objects.requireNonNull(failed.getCause()));
                }
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new CallFailedException(fate(), "The call was interrupted", interrupted);
        } finally {
            inFlight.values().forEach(attempt -> attempt.result().cancel(true));
        }
    }

    private void start() {
        members.forEach(Connection::reconnectIfDown);
        while (inFlight.containsKey(next)) {
            next = (next + 1) % members.size();
        }
        preferred.set(next);
        long now = System.nanoTime();
        Attempt<T> attempt =
                new Attempt<>(next, now, request.send(members.get(next).channel(), end - now));
        inFlight.put(next, attempt);
        attempt.result().addListener(() -> ended.add(attempt), Runnable::run);
        next = (next + 1) % members.size();
        nextStart = now + share;
    }

    private void retryOrThrow(Attempt<T> attempt, Throwable failed) {
        Connection member = members.get(attempt.member());
        Status status = Status.fromThrowable(failed);
        if (status.getCode() == Code.FAILED_PRECONDITION) {
            throw new CallFailedException(Fate.THROWN, String.valueOf(status.getDescription()), failed);
        }
        if (status.getCode() == Code.DEADLINE_EXCEEDED) {
            member.timedOut();
        }
        maybeApplied |= !NOT_APPLIED.contains(status.getCode());
        long now = System.nanoTime();
        // A rejection says more than another attempt that the deadline cuts short.
        boolean tooLate = end - now - PAUSE_NANOS <= (maybeApplied ? 0 : now - attempt.begun());
        if (!RETRYABLE.contains(status.getCode()) || member.channel().isShutdown() || (tooLate && inFlight.isEmpty())) {
            throw new CallFailedException(
                    fate(), member.channel().authority() + " answered " + failed.getMessage(), failed);
        }
        nextStart = tooLate ? end : now + PAUSE_NANOS;
    }

    private Fate fate() {
        return maybeApplied || !inFlight.isEmpty() ? Fate.UNKNOWN : Fate.NOT_DONE;
    }
}
