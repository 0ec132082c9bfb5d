package io.raftify.client;

import io.grpc.Status;
import io.grpc.Status.Code;
import io.raftify.client.CallFailedException.Fate;
import io.raftify.client.overload.LateCalls;
import io.raftify.client.wire.Invocation;
import io.raftify.client.wire.Retry;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The attempts of one request. The next address is tried when an attempt fails, or when its member stops reporting that it works on it.
 * That attempt continues meanwhile, and the first result wins.
 *
 * <p>{@link FateRecord} knows whether the request may have been applied, and {@link RetryRule} decides on retries. This class gives them a
 * clock, a lock and connections. Thread-safe; it neither sends nor completes while it holds its lock.
 */
final class Failover<T> {

    /** The failures that another member would answer too. */
    private static final Set<String> ANY_MEMBER =
            Set.of(Protocol.OVERLOADED, Protocol.EXPIRED, Protocol.KEY_REQUIRED, Protocol.DISK_FULL);

    private static final Status WAITED_TOO_LONG = Status.ABORTED.withDescription(
            "The cluster is overloaded, and the call has waited too long behind this client's other commands."
                    + " Retry later, or reduce the load");

    /** Bounds the attempts on replaced connections that a request still waits for. */
    private static final int MAX_EXTRA_ATTEMPTS = 3;

    private static final long MIN_PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(300);
    private static final long MAX_PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A member is silent while it receives a call, at 1 MB a second or more. */
    private static final long NANOS_PER_BYTE = 1_000;

    /** What is sent. */
    interface Request<R> {

        /** Sends the request once, and returns what cancels that attempt. */
        Runnable send(Failover<R>.Attempt attempt);

        /** Asks a member for its report, with the credentials of this request. */
        default void probe(Connection member) {
            member.ping();
        }

        /** The command or query; the default instance for any other request. */
        default Invocation call() {
            return Invocation.getDefaultInstance();
        }

        /** Null unless this is a command. */
        default @Nullable CallIdentity identity() {
            return null;
        }
    }

    /** Why there is no result. The cause has the gRPC status; {@code type} is that of the member's {@code Failure}, or empty. */
    record Failed(Fate fate, String message, Throwable cause, String type) {}

    private final Members members;
    private final Request<T> request;
    private final Executor sender;
    private final Function<Failed, T> onFailure;
    private final CompletableFuture<T> result = new CompletableFuture<>();

    /** How long to wait for a member of a release that sends no reports. */
    private final long share;

    /** How long to wait for a member's next report. */
    private final long patience;

    private final long timeoutNanos;
    private final long end;

    // Guarded by this.
    private final FateRecord<Attempt> attempts;
    private final RetryRule<Failed> rule;
    private long bytes;
    private boolean urgent;
    private Connection last;
    private @Nullable Future<?> timer;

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
        this.share = timeout.toNanos() / members.listed().size();
        this.patience = Math.max(MIN_PATIENCE_NANOS, Math.min(timeout.toNanos() / 6, MAX_PATIENCE_NANOS))
                + NANOS_PER_BYTE * request.call().getSerializedSize();
        this.last = members.first(request.call().getQuery());
        CallIdentity identity = request.identity();
        this.attempts = new FateRecord<>(identity != null && identity.beginRequest());
        this.timeoutNanos = timeout.toNanos();
        long now = System.nanoTime();
        this.end = now + timeoutNanos;
        this.rule = new RetryRule<>(attempts, timeoutNanos, share, now);
    }

    /** Cancelling it stops further attempts. */
    CompletableFuture<T> result() {
        return result;
    }

    /** Sends the first attempt of a request that takes no room within the client's bounds, and that retries for free. */
    void startUrgently() {
        synchronized (this) {
            urgent = true;
        }
        start(0);
    }

    /** Sends the first attempt, unless the request's size exceeds what is left of the client's bounds. */
    @SuppressWarnings("FutureReturnValueIgnored")
    void start(long size) {
        synchronized (this) {
            bytes = size;
        }
        result.whenComplete((value, thrown) -> end());
        if (!members.admit(this, size)) {
            String message = "This client has too many calls in flight. Wait for results before making more calls";
            fail(message, Status.ABORTED.withDescription(message).asRuntimeException(), Protocol.OVERLOADED);
        } else if (members.isClosed()) {
            closed();
        } else {
            advance();
        }
    }

    boolean isQuery() {
        return request.call().getQuery();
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
        long now = System.nanoTime();
        List<Attempt> running;
        boolean late;
        synchronized (this) {
            if (attempts.hasEnded()) {
                return;
            }
            running = List.copyOf(attempts.open());
            late = rule.hasTimedOut(now);
        }
        if (late) {
            timedOut();
            return;
        }

        running.forEach(attempt -> attempt.check(now));
        members.maintain(now, request::probe);
        Attempt next;
        Runnable cancel = () -> {};
        synchronized (this) {
            if (attempts.hasEnded()) {
                return;
            }
            boolean mayStart = !hasLiveAttempt(now) && !rule.isTooLateAfterOverload(now);
            if (mayStart && now - rule.nextStart() >= 0 && !payForAttempt(now)) {
                rule.pauseForBudget(ThreadLocalRandom.current()::nextLong, now);
            }
            boolean paused = now - rule.nextStart() < 0;
            next = mayStart && !paused ? nextAttempt(now) : null;
            if (attempts.open().size() > members.listed().size() + MAX_EXTRA_ATTEMPTS) {
                Attempt oldest = attempts.open().get(0);
                attempts.abandon(oldest);
                cancel = oldest.cancel;
            }
            wakeAt(paused ? rule.nextStart() : now + Math.min(share, patience) / 3, now);
        }
        cancel.run();
        if (next != null) {
            members.using(next.member());
            next.send();
        }
    }

    /** Pays for the next attempt if the rule asks for that. Returns false if the budget is spent. */
    private boolean payForAttempt(long now) {
        return urgent || !rule.needsBudget() || members.retryBudget().take(now);
    }

    private boolean hasLiveAttempt(long now) {
        for (Attempt attempt : attempts.open()) {
            if (!attempt.isStalled(now)) {
                return true;
            }
        }
        return false;
    }

    /** Returns null if every connection has the request already. */
    private @Nullable Attempt nextAttempt(long now) {
        Connection member = nextMember();
        if (member == null) {
            return null;
        }
        rule.attemptBegins();
        members.preferInstead(last, member);
        last = member;
        Attempt attempt = new Attempt(member, now);
        attempts.begin(attempt);
        return attempt;
    }

    private @Nullable Connection nextMember() {
        return switch (rule.target()) {
            case SAME_MEMBER -> last;
            case PREFERRED_MEMBER -> members.first(isQuery());
            case NEXT_MEMBER ->
                members.after(
                        last, each -> attempts.open().stream().noneMatch(attempt -> attempt.link.equals(each.link())));
        };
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
        Failed rejection = rule.rejection();
        if (rejection != null && fate() == Fate.NOT_DONE) {
            report(rejection);
        } else if (fate() == Fate.NOT_DONE && attempts.open().stream().anyMatch(attempt -> attempt.waitsForRoom)) {
            Throwable cause = WAITED_TOO_LONG.asRuntimeException();
            report(new Failed(Fate.NOT_DONE, String.valueOf(cause.getMessage()), cause, Protocol.OVERLOADED));
        } else {
            Throwable cause = Status.DEADLINE_EXCEEDED
                    .withDescription("no answer within the timeout"
                            + (rejection == null ? "" : "; earlier, " + rejection.message()))
                    .asRuntimeException();
            report(new Failed(fate(), last.answered(cause), cause, ""));
        }
    }

    /** Returns true once. No attempt is written afterwards, so the fate is final. */
    private boolean end() {
        synchronized (this) {
            if (!attempts.end()) {
                return false;
            }
        }
        if (timer != null) {
            timer.cancel(false);
        }
        members.release(this, bytes);
        CallIdentity identity = request.identity();
        if (identity != null) {
            identity.ended(!result.isCancelled() && attempts.isOutcomeKnown());
        }
        for (Attempt attempt : attempts.open()) {
            attempt.cancel.run();
            long now = System.nanoTime();
            if (now - attempt.begun >= share || now - end >= 0) {
                attempt.member.replaceIfSilent(attempt.link, attempt.begun);
            }
        }
        return true;
    }

    private synchronized Fate fate() {
        return attempts.fate();
    }

    private void report(Failed failed) {
        try {
            result.complete(onFailure.apply(failed));
        } catch (CallFailedException thrown) {
            result.completeExceptionally(thrown);
        }
    }

    /** The request to one member. */
    final class Attempt extends FateRecord.Attempt {

        private final Connection member;
        private final Pulse link;
        private final long begun;

        /** That of the attempt's stream, or else of its connection. */
        private volatile Pulse pulse;

        private volatile long sentAt;
        private volatile boolean alone;
        private volatile boolean waitsForRoom;
        private Runnable cancel = () -> {};

        private Attempt(Connection member, long begun) {
            this.member = member;
            this.link = member.link();
            this.pulse = link;
            this.begun = begun;
        }

        Connection member() {
            return member;
        }

        void queuedOn(Pulse stream) {
            pulse = stream;
        }

        private boolean expectsReports() {
            return members.cluster().isBound() && !pulse.isMute();
        }

        private long silence(long now) {
            Invocation call = request.call();
            return Math.min(now - begun, now - pulse.workingAt(call.getQuery() ? call.getName() : null));
        }

        private boolean isStalled(long now) {
            return expectsReports()
                    ? silence(now) >= patience
                    : now - begun >= (isSent() ? share : Math.min(share, (end - begun) / 3));
        }

        private void check(long now) {
            if (isSent() && !expectsReports()) {
                return;
            }
            if (isStalled(now)) {
                member.replaceIfSilent(link, now - patience);
                leave();
            } else if (pulse.equals(link)
                    && link.equals(member.link())
                    && expectsReports()
                    && silence(now) >= patience / 4) {
                member.ping();
            }
        }

        /** Behind a balancer, only another connection reaches another member. */
        private void leave() {
            if (!member.isHealthy() || members.listed().size() == 1) {
                member.replace(link);
            }
        }

        /** Whether the command is bound to a session, which only a stream carries. */
        boolean needsStream() {
            CallIdentity identity = request.identity();
            return identity != null && identity.hasSession() && fate() == Fate.UNKNOWN;
        }

        void allowsSession() {
            members.sessions().allowSession(request.call().getName());
        }

        long sentAt() {
            return sentAt;
        }

        long nanosLeft() {
            return end - System.nanoTime();
        }

        /** Its stream has too many open commands. */
        void waitForRoom() {
            waitsForRoom = true;
        }

        /** Whether it has waited for room until too little of its time is left. */
        boolean isRefusedBy(LateCalls rule) {
            long now = System.nanoTime();
            return waitsForRoom && rule.refuses(timeoutNanos, end - now, now);
        }

        /** Ends the request, unless another attempt can still answer it. A retry would have even less time. */
        void waitedTooLong() {
            synchronized (Failover.this) {
                if (!attempts.abandon(this) || !attempts.open().isEmpty()) {
                    return;
                }
            }
            Throwable cause = WAITED_TOO_LONG.asRuntimeException();
            fail(String.valueOf(cause.getMessage()), cause, Protocol.OVERLOADED);
        }

        /** Whether a shared stream could not carry this attempt. */
        boolean alone() {
            return alone;
        }

        /** Call this before writing the request. Returns what a command must carry, or null if the request must not be written. */
        @Nullable Retry markSent() {
            synchronized (Failover.this) {
                Retry retry = attempts.awaits(this) && !isOvertaken() ? stamp() : null;
                if (retry == null || !attempts.send(this)) {
                    attempts.abandon(this);
                    return null;
                }
                sentAt = System.nanoTime();
                return retry;
            }
        }

        /** Another attempt may have overtaken this one while it waited for its connection. */
        private boolean isOvertaken() {
            List<Attempt> open = attempts.open();
            return open.size() > 1
                    && open.stream().anyMatch(other -> other.isSent() && !other.isStalled(System.nanoTime()));
        }

        private @Nullable Retry stamp() {
            CallIdentity identity = request.identity();
            return identity == null
                    ? Retry.getDefaultInstance()
                    : identity.stamp(pulse, !pulse.equals(link), fate() == Fate.UNKNOWN);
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
                if (!attempts.hasEnded()) {
                    cancel = wasAlone == alone ? cancelling : cancel;
                    return;
                }
            }
            cancelling.run();
        }

        /** Sends the request to the same member again, outside the shared stream. */
        void sendAlone(boolean surelyNotApplied) {
            synchronized (Failover.this) {
                if (!attempts.takeBack(this, surelyNotApplied)) {
                    return;
                }
                alone = true;
                pulse = link;
            }
            send();
        }

        void tooLarge(String limit) {
            String message = "The call is too large for the member (" + limit + "). Split it into smaller calls";
            failed(Status.INVALID_ARGUMENT.withDescription(message).asRuntimeException(), Protocol.TOO_LARGE);
        }

        /** The member has ended the stream before it read the request. */
        void unread() {
            synchronized (Failover.this) {
                attempts.takeBack(this, true);
            }
            failed(
                    Status.UNAVAILABLE
                            .withDescription("the stream ended before the call arrived")
                            .asRuntimeException(),
                    "");
        }

        void succeeded(T value) {
            synchronized (Failover.this) {
                if (!attempts.succeeded(this)) {
                    return;
                }
                if (rule.hasChangedMember() && !request.call().getQuery()) {
                    members.prefer(member);
                }
            }
            if (!isQuery()) {
                members.retryBudget().succeeded();
            }
            if (end()) {
                result.complete(value);
            }
        }

        /** Ends the request with this answer, unless another attempt may have been applied. */
        void rejectedByAdvice(T answer) {
            synchronized (Failover.this) {
                if (!attempts.rejected(this)) {
                    return;
                }
            }
            if (!end()) {
                return;
            }
            if (fate() == Fate.UNKNOWN) {
                Throwable cause = Status.UNAVAILABLE
                        .withDescription("the bean's advice rejected a retry, but another attempt may be applied")
                        .asRuntimeException();
                report(new Failed(Fate.UNKNOWN, member().answered(cause), cause, ""));
            } else {
                result.complete(answer);
            }
        }

        void failed(Throwable cause, String type) {
            failed(cause, type, false);
        }

        /** @param overloadOfCluster whether every member would have refused the command for overload */
        void failed(Throwable cause, String type, boolean overloadOfCluster) {
            Status status = Status.fromThrowable(cause);
            Failed reason = new Failed(Fate.NOT_DONE, member().answered(cause), cause, type);
            RetryRule.Decision<Failed> next;
            synchronized (Failover.this) {
                if (!attempts.failed(this, status.getCode())) {
                    return;
                }
                CallIdentity identity = request.identity();
                if (identity != null) {
                    identity.rejected(type);
                }
                // A member that is cut off from the others cannot speak for them.
                boolean ofCluster = overloadOfCluster && member.isHealthy();
                long now = System.nanoTime();
                next = rule.failed(
                        new RetryRule.Failure<>(reason, status.getCode(), type, ofCluster, isSent(), begun), now);
                if (next.retry()) {
                    wakeAt(next.wakeAt(), now);
                }
            }
            if (status.getCode() == Code.DEADLINE_EXCEEDED) {
                member.replaceIfSilent(link, begun);
            } else if (next.retry() && expectsReports() && !ANY_MEMBER.contains(type)) {
                leave();
            }
            if (status.getCode() == Code.FAILED_PRECONDITION) {
                if (end()) {
                    report(new Failed(Fate.THROWN, String.valueOf(status.getDescription()), cause, type));
                }
            } else if (!next.retry()) {
                fail(
                        next.reason().message(),
                        next.reason().cause(),
                        next.reason().type());
            }
        }
    }
}
