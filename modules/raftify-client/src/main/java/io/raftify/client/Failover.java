package io.raftify.client;

import io.grpc.Status;
import io.grpc.Status.Code;
import io.raftify.client.CallFailedException.Fate;
import io.raftify.client.overload.LateCalls;
import io.raftify.client.wire.Invocation;
import io.raftify.client.wire.Retry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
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
 * That attempt continues meanwhile, and the first result wins. Thread-safe; it neither sends nor completes while it holds its lock.
 */
final class Failover<T> {

    static final Set<Code> NOT_APPLIED = EnumSet.of(
            Code.ABORTED, Code.INVALID_ARGUMENT, Code.PERMISSION_DENIED, Code.UNAUTHENTICATED, Code.UNIMPLEMENTED);

    private static final Set<Code> RETRYABLE = EnumSet.of(
            Code.ABORTED, Code.UNAVAILABLE, Code.DEADLINE_EXCEEDED, Code.CANCELLED, Code.INTERNAL, Code.UNKNOWN);

    /** The failures that another member would answer too. */
    private static final Set<String> ANY_MEMBER =
            Set.of(Protocol.OVERLOADED, Protocol.EXPIRED, Protocol.KEY_REQUIRED, "DiskFullException");

    private static final Status WAITED_TOO_LONG = Status.ABORTED.withDescription(
            "The cluster is overloaded, and the call has waited too long behind this client's other commands."
                    + " Retry later, or reduce the load");

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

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
    private final List<Attempt> inFlight = new ArrayList<>(2);
    /** How long to wait for a member of a release that sends no reports. */
    private final long share;

    /** How long to wait for a member's next report. */
    private final long patience;

    private final long timeoutNanos;
    private final long end;
    private long nextStart = System.nanoTime();
    private long bytes;
    private int attempts;
    private int overloads;
    private Connection last;
    private boolean answered;
    private boolean maybeApplied;
    private boolean ended;

    /** Whether the latest attempt was refused because the whole cluster is overloaded. */
    private boolean clusterOverloaded;

    /** How many of the refusals for overload have concerned only one member. */
    private int overloadsOfMembers;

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
        this.share = timeout.toNanos() / members.listed().size();
        this.patience = Math.max(MIN_PATIENCE_NANOS, Math.min(timeout.toNanos() / 6, MAX_PATIENCE_NANOS))
                + NANOS_PER_BYTE * request.call().getSerializedSize();
        this.last = members.first(request.call().getQuery());
        CallIdentity identity = request.identity();
        this.maybeApplied = identity != null && identity.beginRequest();
        this.timeoutNanos = timeout.toNanos();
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
            if (ended) {
                return;
            }
            running = List.copyOf(inFlight);
            late = now - end >= 0 && attempts > 0;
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
            if (ended) {
                return;
            }
            boolean mayStart = !hasLiveAttempt(now) && !isTooLateAfterOverload(now);
            if (mayStart
                    && now - nextStart >= 0
                    && needsBudget()
                    && !members.retryBudget().take(now)) {
                nextStart = now + pauseForBudget();
            }
            boolean paused = now - nextStart < 0;
            next = mayStart && !paused ? nextAttempt(now) : null;
            if (inFlight.size() > members.listed().size() + MAX_EXTRA_ATTEMPTS) {
                Attempt oldest = inFlight.remove(0);
                maybeApplied |= oldest.sent;
                cancel = oldest.cancel;
            }
            wakeAt(paused ? nextStart : now + Math.min(share, patience) / 3, now);
        }
        cancel.run();
        if (next != null) {
            members.using(next.member());
            next.send();
        }
    }

    /**
     * Whether the next attempt would add to an overload. The first retry after a single member's refusal is free, because that member may
     * be stopping. So are those of an urgent call, and those that can settle an unknown outcome.
     */
    private boolean needsBudget() {
        boolean refusedAgain =
                rejection != null && rejection.type().equals(Protocol.OVERLOADED) && overloadsOfMembers > 1;
        return (clusterOverloaded || refusedAgain) && inFlight.isEmpty() && bytes > 0 && !maybeApplied;
    }

    /** It is random, so that the calls that were refused together use the budget one after another. */
    private long pauseForBudget() {
        long longest = Math.min(timeoutNanos / 5, MAX_PATIENCE_NANOS);
        return PAUSE_NANOS + ThreadLocalRandom.current().nextLong(longest + 1);
    }

    /** An attempt in the last tenth of the timeout could turn a refusal into an unknown outcome. */
    private boolean isTooLateAfterOverload(long start) {
        return overloads > 0 && end - start < timeoutNanos / 10;
    }

    private boolean hasLiveAttempt(long now) {
        for (Attempt attempt : inFlight) {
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
        clusterOverloaded = false;
        members.preferInstead(last, member);
        last = member;
        attempts++;
        Attempt attempt = new Attempt(member, now);
        inFlight.add(attempt);
        return attempt;
    }

    private @Nullable Connection nextMember() {
        if (attempts == 0) {
            return last;
        }
        if (clusterOverloaded && inFlight.isEmpty()) {
            // Through another member, the retry would reach the same leader, and would overtake the commands that wait
            // for room.
            return members.first(isQuery());
        }
        return members.after(last, each -> inFlight.stream().noneMatch(attempt -> attempt.link.equals(each.link())));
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
        } else if (fate() == Fate.NOT_DONE && inFlight.stream().anyMatch(attempt -> attempt.waitsForRoom)) {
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
            if (ended) {
                return false;
            }
            ended = true;
        }
        if (timer != null) {
            timer.cancel(false);
        }
        members.release(this, bytes);
        CallIdentity identity = request.identity();
        if (identity != null) {
            identity.ended(!result.isCancelled() && (answered || fate() == Fate.NOT_DONE));
        }
        for (Attempt attempt : inFlight) {
            attempt.cancel.run();
            long now = System.nanoTime();
            if (now - attempt.begun >= share || now - end >= 0) {
                attempt.member.replaceIfSilent(attempt.link, attempt.begun);
            }
        }
        return true;
    }

    private synchronized Fate fate() {
        for (Attempt attempt : inFlight) {
            if (attempt.sent) {
                return Fate.UNKNOWN;
            }
        }
        return maybeApplied ? Fate.UNKNOWN : Fate.NOT_DONE;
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

        private final Connection member;
        private final Pulse link;
        private final long begun;

        /** That of the attempt's stream, or else of its connection. */
        private volatile Pulse pulse;

        private volatile boolean sent;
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
                    : now - begun >= (sent ? share : Math.min(share, (end - begun) / 3));
        }

        private void check(long now) {
            if (sent && !expectsReports()) {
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
                if (ended || !inFlight.remove(this) || !inFlight.isEmpty()) {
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
                if (ended || !inFlight.contains(this)) {
                    return null;
                }
                CallIdentity identity = request.identity();
                Retry retry = null;
                // Another attempt may have overtaken this one while it waited for its connection.
                if (inFlight.size() == 1
                        || inFlight.stream().noneMatch(other -> other.sent && !other.isStalled(System.nanoTime()))) {
                    retry = identity == null
                            ? Retry.getDefaultInstance()
                            : identity.stamp(pulse, !pulse.equals(link), fate() == Fate.UNKNOWN);
                }
                sent = retry != null;
                sentAt = System.nanoTime();
                if (!sent) {
                    inFlight.remove(this);
                }
                return retry;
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
                if (!ended) {
                    sent = false;
                }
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
                answered = true;
                if (attempts > 1 && !request.call().getQuery()) {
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
                if (ended || !inFlight.remove(this)) {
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
            String message = member().answered(cause);
            Failed reason = new Failed(Fate.NOT_DONE, message, cause, type);
            boolean retry;
            synchronized (Failover.this) {
                if (ended || !inFlight.remove(this)) {
                    return;
                }
                maybeApplied |= sent && !NOT_APPLIED.contains(status.getCode());
                CallIdentity identity = request.identity();
                if (identity != null) {
                    identity.rejected(type);
                }
                long now = System.nanoTime();
                if (sent || !RETRYABLE.contains(status.getCode())) {
                    unsupported = type.equals("UnsupportedCommandException") ? reason : null;
                } else if (unsupported != null) {
                    // A member that is down, as in every deployment, is not why the call fails.
                    reason = unsupported;
                }
                // A rejection says more than another attempt that the deadline cuts short.
                long needed = Math.max(now - begun, unsupported == null ? 0 : share / 2);
                long pause = type.equals(Protocol.OVERLOADED) ? PAUSE_NANOS << Math.min(overloads++, 2) : PAUSE_NANOS;
                // A member that has waited until the deadline had the command in its log, where a retry would only add
                // to the backlog.
                long useful = type.equals("OutcomeUnknownException") ? needed / 8 : 0;
                boolean tooLate =
                        end - now - pause <= (maybeApplied ? useful : needed) || isTooLateAfterOverload(now + pause);
                boolean hopeless = maybeApplied && type.equals(Protocol.EXPIRED);
                retry = RETRYABLE.contains(status.getCode()) && !((tooLate || hopeless) && inFlight.isEmpty());
                if (type.equals(Protocol.KEY_REQUIRED) && fate() == Fate.NOT_DONE) {
                    retry = true;
                    attempts = 0;
                    wakeAt(now, now);
                } else if (retry) {
                    rejection = reason;
                    // A member that is cut off from the others cannot speak for them.
                    clusterOverloaded = overloadOfCluster && member.isHealthy();
                    if (type.equals(Protocol.OVERLOADED) && !clusterOverloaded) {
                        overloadsOfMembers++;
                    }
                    nextStart = tooLate ? end : now + pause;
                    wakeAt(nextStart, now);
                }
            }
            if (status.getCode() == Code.DEADLINE_EXCEEDED) {
                member.replaceIfSilent(link, begun);
            } else if (retry && expectsReports() && !ANY_MEMBER.contains(type)) {
                leave();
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
