package io.raftify.client;

import io.grpc.Status.Code;
import io.raftify.client.CallFailedException.Fate;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether, when and where a request is tried again. It has no clock, lock or thread, and all its times are in nanoseconds. Not
 * thread-safe.
 *
 * @param <R> describes a failure to the caller
 */
@NullMarked
final class RetryRule<R> {

    private static final Set<Code> RETRYABLE = EnumSet.of(
            Code.ABORTED, Code.UNAVAILABLE, Code.DEADLINE_EXCEEDED, Code.CANCELLED, Code.INTERNAL, Code.UNKNOWN);

    private static final long PAUSE = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long LONGEST_WAIT_FOR_BUDGET = TimeUnit.SECONDS.toNanos(5);

    /** Where an attempt goes. */
    enum Target {
        /** The member of the latest attempt, or the one that was chosen for the first attempt. */
        SAME_MEMBER,
        /** The member that gets new calls, which is usually the leader. */
        PREFERRED_MEMBER,
        NEXT_MEMBER
    }

    /**
     * How an attempt has failed.
     *
     * @param type that of the member's {@code Failure}, or empty
     * @param clusterOverloaded whether every member would have refused the command for overload
     * @param sent whether the attempt was written
     * @param begun when the attempt began
     */
    record Failure<R>(R reason, Code code, String type, boolean clusterOverloaded, boolean sent, long begun) {}

    /**
     * What follows a failure.
     *
     * @param reason what the caller hears if there is no retry
     * @param wakeAt when the retry is due
     */
    record Decision<R>(boolean retry, long wakeAt, R reason) {}

    private final FateRecord<?> attempts;
    private final long timeout;
    private final long share;
    private final long end;
    private long nextStart;
    private boolean sameMemberNext = true;
    private boolean changedMember;
    private int overloads;

    /** How many of the refusals for overload have concerned only one member. */
    private int overloadsOfMembers;

    /** Whether the latest attempt was refused because the whole cluster is overloaded. */
    private boolean clusterOverloaded;

    /** The latest failure that was to be retried. */
    private @Nullable Failure<R> rejection;

    /** The last answer of a member, if it was that the call must wait for a deployment. */
    private @Nullable Failure<R> unsupported;

    /** @param share the timeout divided by the number of members */
    RetryRule(FateRecord<?> attempts, long timeout, long share, long now) {
        this.attempts = attempts;
        this.timeout = timeout;
        this.share = share;
        this.end = now + timeout;
        this.nextStart = now;
    }

    /** An attempt at the same member is made however late it is. */
    boolean hasTimedOut(long now) {
        return now - end >= 0 && !sameMemberNext;
    }

    /** No attempt begins before this time. */
    long nextStart() {
        return nextStart;
    }

    /** An attempt in the last tenth of the timeout could turn a refusal into an unknown outcome. */
    boolean isTooLateAfterOverload(long start) {
        return overloads > 0 && end - start < timeout / 10;
    }

    /**
     * Whether the next attempt would add to an overload. The first retry after a single member's refusal is free, because that member may
     * be stopping. So are those that can settle an unknown outcome.
     */
    boolean needsBudget() {
        boolean refusedAgain =
                rejection != null && rejection.type().equals(Protocol.OVERLOADED) && overloadsOfMembers > 1;
        return (clusterOverloaded || refusedAgain) && attempts.open().isEmpty() && !attempts.hasLostAnswer();
    }

    /**
     * The pause is random, so that the calls that were refused together use the budget one after another.
     *
     * @param randomBelow returns a number from 0 up to its argument, exclusive
     */
    void pauseForBudget(LongUnaryOperator randomBelow, long now) {
        nextStart = now + PAUSE + randomBelow.applyAsLong(Math.min(timeout / 5, LONGEST_WAIT_FOR_BUDGET) + 1);
    }

    Target target() {
        if (sameMemberNext) {
            return Target.SAME_MEMBER;
        }
        // Through another member, the retry would reach the same leader, and would overtake the commands that wait for
        // room.
        return clusterOverloaded && attempts.open().isEmpty() ? Target.PREFERRED_MEMBER : Target.NEXT_MEMBER;
    }

    /** An attempt begins at the {@link #target}. */
    void attemptBegins() {
        changedMember = !sameMemberNext;
        sameMemberNext = false;
        clusterOverloaded = false;
    }

    /** Whether the request has left the member at which it began. */
    boolean hasChangedMember() {
        return changedMember;
    }

    /** The reason of the latest failure that was to be retried. */
    @Nullable R rejection() {
        return rejection == null ? null : rejection.reason();
    }

    /** The record must already know of the failure. */
    Decision<R> failed(Failure<R> failure, long now) {
        String type = failure.type();
        Failure<R> cause = causeOf(failure);
        if (type.equals(Protocol.KEY_REQUIRED) && attempts.fate() == Fate.NOT_DONE) {
            sameMemberNext = true;
            changedMember = false;
            return new Decision<>(true, now, cause.reason());
        }

        long pause = type.equals(Protocol.OVERLOADED) ? PAUSE << Math.min(overloads++, 2) : PAUSE;
        boolean tooLate = end - now - pause <= timeForRetry(failure, now) || isTooLateAfterOverload(now + pause);
        boolean hopeless = attempts.hasLostAnswer() && type.equals(Protocol.EXPIRED);
        boolean givesUp = (tooLate || hopeless) && attempts.open().isEmpty();
        if (!RETRYABLE.contains(failure.code()) || givesUp) {
            return new Decision<>(false, now, cause.reason());
        }

        rejection = cause;
        clusterOverloaded = failure.clusterOverloaded();
        if (type.equals(Protocol.OVERLOADED) && !clusterOverloaded) {
            overloadsOfMembers++;
        }
        nextStart = tooLate ? end : now + pause;
        return new Decision<>(true, nextStart, cause.reason());
    }

    /** A member that is down, as in every deployment, is not why a call fails that must wait for that deployment. */
    private Failure<R> causeOf(Failure<R> failure) {
        if (failure.sent() || !RETRYABLE.contains(failure.code())) {
            unsupported = failure.type().equals(Protocol.UNSUPPORTED_COMMAND) ? failure : null;
        }
        return unsupported == null ? failure : unsupported;
    }

    /** A retry needs more time than this, because a rejection says more than another attempt that the deadline cuts short. */
    private long timeForRetry(Failure<R> failure, long now) {
        long needed = Math.max(now - failure.begun(), unsupported == null ? 0 : share / 2);
        if (!attempts.hasLostAnswer()) {
            return needed;
        }
        // A member that has waited until the deadline had the command in its log, where a retry would only add to the
        // backlog.
        return failure.type().equals(Protocol.OUTCOME_UNKNOWN) ? needed / 8 : 0;
    }
}
