package io.raftify.client;

import io.grpc.Status;
import io.grpc.Status.Code;
import io.raftify.client.CallFailedException.Fate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The attempts of one request. The next member is tried when an attempt fails or has used its share of the timeout. A slow attempt
 * continues meanwhile, and the first result wins. Thread-safe; it neither sends nor completes while it holds its lock.
 */
final class Failover<T> {

    static final Set<Code> NOT_APPLIED = EnumSet.of(
            Code.ABORTED, Code.INVALID_ARGUMENT, Code.PERMISSION_DENIED, Code.UNAUTHENTICATED, Code.UNIMPLEMENTED);

    private static final Set<Code> RETRYABLE = EnumSet.of(
            Code.ABORTED, Code.UNAVAILABLE, Code.DEADLINE_EXCEEDED, Code.CANCELLED, Code.INTERNAL, Code.UNKNOWN);

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Sends the request once, and returns what cancels that attempt. */
    interface Request<R> {
        Runnable send(Failover<R>.Attempt attempt);
    }

    /** Why there is no result. The cause has the gRPC status; {@code type} is that of the member's {@code Failure}, or empty. */
    record Failed(Fate fate, String message, Throwable cause, String type) {}

    private final Members members;
    private final Request<T> request;
    private final Executor sender;
    private final Function<Failed, T> onFailure;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private final List<Attempt> inFlight = new ArrayList<>(2);
    private final long share;
    private final long end;
    private long nextStart = System.nanoTime();
    private long bytes;
    private int attempts;
    private int last;
    private boolean maybeApplied;
    private boolean ended;
    private @Nullable Failed rejection;
    private @Nullable Future<?> timer;

    /** The last answer of a member, if it was that the call must wait for a deployment. */
    private @Nullable Failed unsupported;

    /**
     * Creates a request that is not yet sent.
     *
     * @param sender runs each attempt but the first
     * @param onFailure returns or throws what the request then completes with
     */
    Failover(Members members, Duration timeout, Executor sender, Request<T> request, Function<Failed, T> onFailure) {
        this.members = members;
        this.request = request;
        this.sender = sender;
        this.onFailure = onFailure;
        this.share = timeout.toNanos() / members.size();
        this.end = nextStart + timeout.toNanos();
    }

    /** Cancelling it stops further attempts. */
    CompletableFuture<T> result() {
        return result;
    }

    /** Sends the first attempt, unless the request's size exceeds what is left of the client's bounds. Size 0 is always admitted. */
    @SuppressWarnings("FutureReturnValueIgnored")
    void start(long size) {
        synchronized (this) {
            bytes = size;
        }
        result.whenComplete((value, thrown) -> end());
        if (!members.admit(this, size)) {
            String message = "This client has too many calls in flight. Wait for results before making more calls";
            fail(message, Status.ABORTED.withDescription(message).asRuntimeException(), "OverloadedException");
        } else if (members.isClosed()) {
            closed();
        } else {
            advance();
        }
    }

    void closed() {
        String message = "The client was closed";
        fail(message, Status.UNAVAILABLE.withDescription(message).asRuntimeException(), "");
    }

    /** Ends the request without a result, unless it has ended. */
    void fail(String message, Throwable cause, String type) {
        if (end()) {
            report(new Failed(fate(), message, cause, type));
        }
    }

    private void advance() {
        Attempt attempt = null;
        long now = System.nanoTime();
        synchronized (this) {
            if (ended) {
                return;
            }
            if (end - now > 0 || attempts == 0) {
                if (now - nextStart < 0 || inFlight.size() == members.size()) {
                    wakeAt(now - nextStart < 0 ? nextStart : end, now);
                    return;
                }
                attempt = new Attempt(nextMember(), now);
                inFlight.add(attempt);
                nextStart = inFlight.size() == members.size() ? end : now + share;
                wakeAt(nextStart, now);
            }
        }
        if (attempt == null) {
            timedOut();
        } else {
            members.reconnectIfDown(now);
            attempt.send();
        }
    }

    private int nextMember() {
        if (attempts++ == 0) {
            last = members.preferred();
            return last;
        }
        int previous = last;
        do {
            last = (last + 1) % members.size();
        } while (inFlight.stream().anyMatch(attempt -> attempt.index == last));
        members.preferInstead(previous, last);
        return last;
    }

    private void wakeAt(long time, long now) {
        if (timer != null) {
            timer.cancel(false);
        }
        timer = members.timer()
                .schedule(() -> sender.execute(this::advance), Math.min(time - now, end - now), TimeUnit.NANOSECONDS);
    }

    private void timedOut() {
        if (!end()) {
            return;
        }
        if (rejection != null && fate() == Fate.NOT_DONE) {
            report(rejection);
        } else {
            Throwable cause = Status.DEADLINE_EXCEEDED
                    .withDescription("no answer within the timeout"
                            + (rejection == null ? "" : "; earlier, " + rejection.message()))
                    .asRuntimeException();
            report(new Failed(fate(), members.get(last).answered(cause), cause, ""));
        }
    }

    /** Returns true once. No attempt is written afterwards, so the fate is final. */
    private boolean end() {
        synchronized (this) {
            if (ended) {
                return false;
            }
            ended = true;
        }
        if (timer != null) {
            timer.cancel(false);
        }
        members.release(this, bytes);
        for (Attempt attempt : inFlight) {
            attempt.cancel.run();
            long now = System.nanoTime();
            if (now - attempt.begun >= share || now - end >= 0) {
                attempt.member().timedOut(attempt.begun);
            }
        }
        return true;
    }

    private synchronized Fate fate() {
        return maybeApplied || inFlight.stream().anyMatch(attempt -> attempt.sent) ? Fate.UNKNOWN : Fate.NOT_DONE;
    }

    private void report(Failed failed) {
        try {
            result.complete(onFailure.apply(failed));
        } catch (CallFailedException thrown) {
            result.completeExceptionally(thrown);
        }
    }

    /** The request to one member. */
    final class Attempt {

        private final int index;
        private final long begun;
        private boolean sent;
        private volatile boolean alone;
        private Runnable cancel = () -> {};

        private Attempt(int index, long begun) {
            this.index = index;
            this.begun = begun;
        }

        Connection member() {
            return members.get(index);
        }

        long nanosLeft() {
            return end - System.nanoTime();
        }

        /** Whether a shared stream could not carry this attempt. */
        boolean alone() {
            return alone;
        }

        /** Call this before writing the request, and write it only if this returns true. */
        boolean markSent() {
            synchronized (Failover.this) {
                sent |= !ended;
                return !ended;
            }
        }

        private void send() {
            boolean wasAlone = alone;
            Runnable cancelling;
            try {
                cancelling = request.send(this);
            } catch (RuntimeException thrown) {
                end();
                result.completeExceptionally(thrown);
                return;
            }
            synchronized (Failover.this) {
                if (!ended) {
                    cancel = wasAlone == alone ? cancelling : cancel;
                    return;
                }
            }
            cancelling.run();
        }

        /** Sends the request to the same member again, outside the shared stream. */
        void sendAlone(boolean surelyNotApplied) {
            synchronized (Failover.this) {
                if (ended) {
                    return;
                }
                maybeApplied |= sent && !surelyNotApplied;
                sent = false;
                alone = true;
            }
            send();
        }

        /** The member has ended the stream before it read the request. */
        void unread() {
            synchronized (Failover.this) {
                sent &= ended;
            }
            failed(
                    Status.UNAVAILABLE
                            .withDescription("the stream ended before the call arrived")
                            .asRuntimeException(),
                    "");
        }

        void succeeded(T value) {
            synchronized (Failover.this) {
                if (ended || !inFlight.remove(this)) {
                    return;
                }
                maybeApplied = true;
                if (attempts > 1) {
                    members.prefer(index);
                }
            }
            if (end()) {
                result.complete(value);
            }
        }

        /** Ends the request with this answer, unless another attempt may have been applied. */
        void rejectedByAdvice(T answer) {
            if (!end()) {
                return;
            }
            if (maybeApplied || inFlight.stream().anyMatch(other -> other.sent && !other.equals(this))) {
                Throwable cause = Status.UNAVAILABLE
                        .withDescription("the bean's advice rejected a retry, but another attempt may be applied")
                        .asRuntimeException();
                report(new Failed(Fate.UNKNOWN, member().answered(cause), cause, ""));
            } else {
                result.complete(answer);
            }
        }

        void failed(Throwable cause, String type) {
            Status status = Status.fromThrowable(cause);
            String message = member().answered(cause);
            Failed reason = new Failed(Fate.NOT_DONE, message, cause, type);
            boolean retry;
            synchronized (Failover.this) {
                if (ended || !inFlight.remove(this)) {
                    return;
                }
                maybeApplied |= sent && !NOT_APPLIED.contains(status.getCode());
                long now = System.nanoTime();
                if (sent || !RETRYABLE.contains(status.getCode())) {
                    unsupported = type.equals("UnsupportedCommandException") ? reason : null;
                } else if (unsupported != null) {
                    // A member that is down, as in every deployment, is not why the call fails.
                    reason = unsupported;
                }
                // A rejection says more than another attempt that the deadline cuts short.
                long needed = Math.max(now - begun, unsupported == null ? 0 : share / 2);
                boolean tooLate = end - now - PAUSE_NANOS <= (maybeApplied ? 0 : needed);
                retry = RETRYABLE.contains(status.getCode()) && !(tooLate && inFlight.isEmpty());
                if (retry) {
                    rejection = reason;
                    nextStart = tooLate ? end : now + PAUSE_NANOS;
                    wakeAt(nextStart, now);
                }
            }
            if (status.getCode() == Code.DEADLINE_EXCEEDED) {
                member().timedOut(begun);
            }
            if (status.getCode() == Code.FAILED_PRECONDITION) {
                if (end()) {
                    report(new Failed(Fate.THROWN, String.valueOf(status.getDescription()), cause, type));
                }
            } else if (!retry) {
                fail(reason.message(), reason.cause(), reason.type());
            }
        }
    }
}
