package io.raftify.replication.lost;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The caller of one query or command. Its methods must see a copy before the caller does. Thread-safe. */
public final class Receiver {

    /** A caller whose copies are not watched. */
    public static final Receiver UNWATCHED = new Receiver(null);

    private final @Nullable Consumer<Object> watch;

    Receiver(@Nullable Consumer<Object> watch) {
        this.watch = watch;
    }

    /** Starts to watch the copy, and returns it. */
    public @Nullable Object receive(@Nullable Object copy) {
        if (watch != null && copy != null && !Values.isScalar(copy)) {
            watch.accept(copy);
        }
        return copy;
    }

    /** Returns a future with the same outcome. {@code thenApply} would wrap the exception, and would not pass on a cancellation. */
    @SuppressWarnings("FutureReturnValueIgnored") // The callbacks only complete the other future.
    public CompletableFuture<@Nullable Object> receiveLater(CompletableFuture<@Nullable Object> call) {
        if (watch == null) {
            return call;
        }
        CompletableFuture<@Nullable Object> watched = new CompletableFuture<>();
        call.whenComplete((copy, failure) -> {
            if (failure != null) {
                watched.completeExceptionally(failure);
                return;
            }
            try {
                receive(copy);
            } finally {
                watched.complete(copy);
            }
        });
        watched.whenComplete((copy, failure) -> call.cancel(false));
        return watched;
    }
}
