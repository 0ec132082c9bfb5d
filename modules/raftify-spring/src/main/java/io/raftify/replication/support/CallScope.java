package io.raftify.replication.support;

import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Carries the idempotency key of a remote call through the bean's advice to the command. */
public final class CallScope {

    private static final ThreadLocal<@Nullable String> KEY = new ThreadLocal<>();

    private CallScope() {}

    /** The key of the call on this thread; null if it has none. */
    public static @Nullable String key() {
        return KEY.get();
    }

    /** Runs a call on this thread with the given {@link #key()}. */
    public static <T> T withKey(@Nullable String key, Callable<T> call) throws Exception {
        String outer = KEY.get();
        KEY.set(key);
        try {
            return call.call();
        } finally {
            KEY.set(outer);
        }
    }
}
