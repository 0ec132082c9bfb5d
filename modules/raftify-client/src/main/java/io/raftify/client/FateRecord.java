package io.raftify.client;

import io.grpc.Status.Code;
import io.raftify.client.CallFailedException.Fate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Records whether a member may have applied a request. An attempt counts from the moment at which it is written, until its member says
 * that it has not applied it. Not thread-safe.
 *
 * @param <A> the type of the attempts
 */
@NullMarked
final class FateRecord<A extends FateRecord.Attempt> {

    /** With these codes, a member says that it has not applied the attempt. */
    static final Set<Code> NOT_APPLIED = EnumSet.of(
            Code.ABORTED, Code.INVALID_ARGUMENT, Code.PERMISSION_DENIED, Code.UNAUTHENTICATED, Code.UNIMPLEMENTED);

    /** One attempt to send the request. */
    static class Attempt {

        private volatile boolean sent;

        /** Whether the request was written. Any thread may ask. */
        final boolean isSent() {
            return sent;
        }
    }

    private final List<A> open = new ArrayList<>(2);
    private final List<A> openView = Collections.unmodifiableList(open);

    /** Whether an attempt that is no longer open may have been applied. */
    private boolean maybeApplied;

    private boolean answered;
    private boolean ended;

    /** @param maybeApplied whether an earlier request for the same command may have been applied */
    FateRecord(boolean maybeApplied) {
        this.maybeApplied = maybeApplied;
    }

    /** The attempts that have begun and have no answer, oldest first. They no longer change once the request has ended. */
    List<A> open() {
        return openView;
    }

    /** Whether the request still waits for this attempt. */
    boolean awaits(Attempt attempt) {
        return !ended && open.contains(attempt);
    }

    /** The request must not have ended. */
    void begin(A attempt) {
        open.add(attempt);
    }

    /** Returns whether the attempt may be written. If so, it counts as sent from now on. */
    boolean send(Attempt attempt) {
        if (!awaits(attempt)) {
            return false;
        }
        attempt.sent = true;
        return true;
    }

    /** The attempt stays open, but counts as not written. Returns false if the request no longer waits for it. */
    boolean takeBack(Attempt attempt, boolean surelyNotApplied) {
        if (!awaits(attempt)) {
            return false;
        }
        settle(attempt, surelyNotApplied);
        attempt.sent = false;
        return true;
    }

    /** The attempt has a result. Like the next three methods, this returns false if the request no longer waits for the attempt. */
    boolean succeeded(Attempt attempt) {
        boolean closed = close(attempt, false);
        answered |= closed;
        return closed;
    }

    boolean failed(Attempt attempt, Code code) {
        return close(attempt, NOT_APPLIED.contains(code));
    }

    /** The member has answered the attempt without applying it. */
    boolean rejected(Attempt attempt) {
        return close(attempt, true);
    }

    /** The request stops waiting for the attempt, which has no answer. */
    boolean abandon(Attempt attempt) {
        return close(attempt, false);
    }

    private boolean close(Attempt attempt, boolean surelyNotApplied) {
        if (ended || !open.remove(attempt)) {
            return false;
        }
        settle(attempt, surelyNotApplied);
        return true;
    }

    private void settle(Attempt attempt, boolean surelyNotApplied) {
        maybeApplied |= attempt.sent && !surelyNotApplied;
    }

    /** Returns true once. No attempt is written afterwards, so the fate is final. */
    boolean end() {
        boolean first = !ended;
        ended = true;
        return first;
    }

    boolean hasEnded() {
        return ended;
    }

    /** Whether an attempt may have been applied although no answer to it will come. */
    boolean hasLostAnswer() {
        return maybeApplied;
    }

    boolean isOutcomeKnown() {
        return answered || fate() == Fate.NOT_DONE;
    }

    /** What the caller hears if the request ends now without a result. */
    Fate fate() {
        for (A attempt : open) {
            if (attempt.isSent()) {
                return Fate.UNKNOWN;
            }
        }
        return maybeApplied ? Fate.UNKNOWN : Fate.NOT_DONE;
    }
}
