package io.raftify.member.calls;

import io.raftify.member.consensus.Outcome;
import org.jspecify.annotations.NullMarked;

/**
 * Records whether a log may hold the entry of a call. A caller may hear "not applied" only if none does. An attempt counts from its
 * beginning until a leader answers that it has not taken the entry. Not thread-safe.
 */
@NullMarked
final class CallFate {

    /** The attempts that have begun and have no answer. */
    private int unanswered;

    /** Whether an answer was lost or came from the log. No later answer changes that. */
    private boolean maybeInLog;

    private boolean ended;

    private CallFate(boolean maybeInLog) {
        this.maybeInLog = maybeInLog;
    }

    static CallFate ofNewEntry() {
        return new CallFate(false);
    }

    /** A question about another call speaks in its place, and a log may hold that call. */
    static CallFate ofQuestion() {
        return new CallFate(true);
    }

    /** Returns whether the entry may be sent. If so, {@link #answered} must follow once. */
    boolean beginAttempt() {
        if (ended) {
            return false;
        }
        unanswered++;
        return true;
    }

    void answered(Outcome.Kind kind) {
        unanswered--;
        maybeInLog |= mayHaveEffect(kind);
    }

    /** A forgotten session counts as a refusal, because the members have applied nothing under that name now. */
    private static boolean mayHaveEffect(Outcome.Kind kind) {
        return switch (kind) {
            case RESULT, NOT_KEPT, RESOLVED, KEY_REUSED, KEYS_FULL, SESSION_EXPIRED, UNKNOWN -> true;
            case FORGOTTEN,
                    NOT_TAKEN,
                    KEY_EXPIRED,
                    OVERLOADED,
                    DISK_FULL,
                    UNSUPPORTED,
                    UNSUPPORTED_FOR_NOW,
                    TOO_LARGE -> false;
        };
    }

    /** Returns true once. No attempt begins afterwards, so a call that no log holds then stays out of all logs. */
    boolean end() {
        boolean first = !ended;
        ended = true;
        return first;
    }

    boolean hasEnded() {
        return ended;
    }

    boolean isMaybeInLog() {
        return maybeInLog || unanswered > 0;
    }
}
