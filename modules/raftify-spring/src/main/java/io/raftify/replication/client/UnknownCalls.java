package io.raftify.replication.client;

import io.raftify.node.OutcomeUnknownException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ConcurrentReferenceHashMap;

/** The commands whose outcome is unknown, for as long as they may be sent again and memory allows. Thread-safe. */
final class UnknownCalls {

    private final Map<String, Callable<@Nullable Object>> byId = new ConcurrentReferenceHashMap<>();

    void remember(String id, Callable<@Nullable Object> resend, Duration lifetime) {
        if (byId.put(id, resend) == null) {
            CompletableFuture.delayedExecutor(lifetime.toNanos(), TimeUnit.NANOSECONDS, Runnable::run)
                    .execute(() -> byId.remove(id));
        }
    }

    @Nullable Object resolve(String id) throws Exception {
        Callable<@Nullable Object> resend = byId.get(id);
        if (resend == null) {
            throw new OutcomeUnknownException(
                    "The outcome of command " + id
                            + " cannot be resolved here: a client resolves only its own recent commands."
                            + " Read the state to learn whether it ran. Call it again only if the first call had an @IdempotencyKey, and pass the same key.");
        }
        return resend.call();
    }
}
