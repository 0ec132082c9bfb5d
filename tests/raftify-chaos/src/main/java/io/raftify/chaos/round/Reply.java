package io.raftify.chaos.round;

import io.raftify.chaos.history.Action;
import io.raftify.chaos.history.Fate;
import io.raftify.chaos.round.Subject.UnpromisedException;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.ReadUnavailableException;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * How a call ended.
 *
 * @param result if it {@link Fate#RETURNED}
 * @param reason if it did not
 */
public record Reply(
        Fate fate, @Nullable String result, @Nullable String reason) {

    public static Reply returned(String result) {
        return new Reply(Fate.RETURNED, result, null);
    }

    public static Reply notApplied(String reason) {
        return new Reply(Fate.NOT_APPLIED, null, reason);
    }

    public static Reply unknown(String reason) {
        return new Reply(Fate.UNKNOWN, null, reason);
    }

    /**
     * What a member's answer says: a value, or why there is none.
     *
     * @throws UnpromisedException if no call may end like that
     */
    public static Reply of(String member, Action action, @Nullable String value, @Nullable Throwable failure) {
        if (value != null) {
            return returned(value);
        }
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof OutcomeUnknownException) {
            return unknown(String.valueOf(cause.getMessage()));
        }
        if (cause instanceof ProposalRejectedException || cause instanceof ReadUnavailableException) {
            return notApplied(String.valueOf(cause.getMessage()));
        }
        throw new UnpromisedException(member, action, cause != null ? cause : new NullPointerException("no value"));
    }
}
