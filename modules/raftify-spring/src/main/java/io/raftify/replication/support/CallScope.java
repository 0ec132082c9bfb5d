package io.raftify.replication.support;

import io.raftify.node.ClientCall;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * What identifies a remote call, on its way through the bean's advice to the command.
 *
 * @param key the idempotency key of every command that the call makes
 * @param keyed the position before the first attempt, if the client sent it
 * @param session takes the place of the key, but only for {@code command}, because advice may call others
 * @param timeout how long the client still waits; zero if it did not say
 */
public record CallScope(
        String key, @Nullable ClientCall keyed, @Nullable ClientCall session, String command, Duration timeout) {

    private static final ThreadLocal<@Nullable CallScope> CURRENT = new ThreadLocal<>();

    /** That of the call on this thread; null if it has no key. */
    public static @Nullable CallScope current() {
        return CURRENT.get();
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
