package io.raftify.replication.support;

import io.raftify.seam.ClientCall;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * What identifies a remote call, on its way through the bean's advice to the command.
 *
 * @param key the idempotency key of every command that the call makes; null if it has none
 * @param keyed the position before the first attempt, if the client sent it
 * @param session takes the place of the key, but only for {@code command}, because advice may call others
 * @param timeout how long the client still waits; zero if it did not say
 * @param retries whether the client sends the call again after an unknown outcome
 * @param ofOperator whether the caller has asked to be served while the cluster is paused
 */
public record CallScope(
        @Nullable String key,
        @Nullable ClientCall keyed,
        @Nullable ClientCall session,
        String command,
        Duration timeout,
        boolean retries,
        boolean ofOperator) {

    private static final Duration MAX_WAIT = Duration.ofMinutes(2);

    /** Lets a rejection reach the client before its deadline. */
    private static final Duration TIME_TO_ANSWER = Duration.ofMillis(250);

    private static final ThreadLocal<@Nullable CallScope> CURRENT = new ThreadLocal<>();

    /** That of the remote call on this thread; null if there is none. */
    public static @Nullable CallScope current() {
        return CURRENT.get();
    }

    /** Whether this thread runs a call of a client, which a paused cluster refuses. */
    public static boolean isOfClient() {
        CallScope scope = CURRENT.get();
        return scope != null && !scope.ofOperator;
    }

    /** The same call, made by an operator. */
    public CallScope byOperator() {
        return new CallScope(key, keyed, session, command, timeout, retries, true);
    }

    /** How long the member waits for a command of this call, if it would otherwise wait for the given time. */
    public Duration timeoutInPlaceOf(Duration usual) {
        if (timeout.isZero() || timeout.isNegative()) {
            return usual;
        }
        if (timeout.compareTo(usual) <= 0) {
            return timeout;
        }
        // Giving up before a client does would make it add the command to the log again.
        Duration extended = (timeout.compareTo(MAX_WAIT) < 0 ? timeout : MAX_WAIT).minus(TIME_TO_ANSWER);
        return retries && extended.compareTo(usual) > 0 ? extended : usual;
    }

    /** Runs a call on this thread in the given scope. */
    public static <T extends @Nullable Object> T within(@Nullable CallScope scope, Callable<T> call) throws Exception {
        CallScope outer = CURRENT.get();
        CURRENT.set(scope);
        try {
            return call.call();
        } finally {
            CURRENT.set(outer);
        }
    }
}
