package io.raftify.replication.advice;

import io.raftify.node.KeyPolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

/**
 * An {@code @Async} method that a command has called. Every member runs it, and again on replay, so the commands that it calls get
 * idempotency keys that are the same in all of these runs. Used by one thread at a time.
 *
 * @since 0.1.0
 */
public final class AsyncTask {

    private static final ThreadLocal<@Nullable AsyncTask> CURRENT = new ThreadLocal<>();

    private final String id;
    private final Instant time;
    private final Map<String, Integer> calls = new HashMap<>();

    AsyncTask(String id, Instant time) {
        this.id = id;
        this.time = time;
    }

    /** The task that this thread runs; null if there is none. */
    public static @Nullable AsyncTask current() {
        return CURRENT.get();
    }

    /**
     * The key for the next call of a command with these arguments.
     *
     * @throws IllegalStateException if the key of an earlier run may have expired
     */
    public String nextKey(String command, byte[] argumentDigest, @Nullable KeyPolicy policy) {
        if (time.plus(policy != null ? policy.retention() : Duration.ofDays(1)).isBefore(Instant.now())) {
            throw new IllegalStateException(
                    "The command '" + command + "' was not called again: its @Async caller was started by a command of "
                            + time + ", which is older than the retention of keys. Schedule a @LeaderEffect instead.");
        }
        return next(command + " " + HexFormat.of().formatHex(argumentDigest));
    }

    private String next(String call) {
        return id + "/" + call + "#" + calls.merge(call, 1, Integer::sum);
    }

    /** The same call, which runs as a task that this one has started. */
    MethodInvocation start(MethodInvocation call) {
        AsyncTask task = new AsyncTask(next("task"), time);
        return new ReplacedInvocation(call, () -> {
            AsyncTask outer = CURRENT.get();
            CURRENT.set(task);
            try {
                return call.proceed();
            } finally {
                CURRENT.set(outer);
            }
        });
    }
}
