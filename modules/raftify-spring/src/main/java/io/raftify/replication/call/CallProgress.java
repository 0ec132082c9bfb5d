package io.raftify.replication.call;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.raftify.replication.model.StateGate;
import io.raftify.replication.wire.CommandOutcome;
import java.lang.reflect.Array;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** How far a remote call on this thread got, which decides what its exception means. Internal to raftify. */
public final class CallProgress implements AutoCloseable {

    private static final ThreadLocal<@Nullable CallProgress> CURRENT = new ThreadLocal<>();

    private volatile boolean started;
    private @Nullable AtomicInteger running;
    private boolean succeeded;

    private volatile @Nullable CommandOutcome outcome;
    private volatile ByteString outcomeBytes = ByteString.EMPTY;
    private @Nullable Executor executor;
    private boolean detaching;
    private boolean serialized;
    private @Nullable CompletableFuture<?> detached;

    private CallProgress() {}

    /**
     * Tracks a call that must not block. The proxy returns a placeholder at once, so the method must have no other advice, and the
     * call continues in {@link #detached()}.
     *
     * @param executor runs the query, and completes the call
     * @param serialized whether the value of a command is delivered as its {@link CommandOutcome}
     */
    public static CallProgress detach(Executor executor, boolean serialized) {
        CallProgress progress = track(executor);
        progress.detaching = true;
        progress.serialized = serialized;
        return progress;
    }

    public static @Nullable CallProgress current() {
        return CURRENT.get();
    }

    /** Runs a step of this call on another thread. */
    public <T extends @Nullable Object> T resume(Callable<T> step) throws Exception {
        CallProgress outer = CURRENT.get();
        CURRENT.set(this);
        try {
            return step.call();
        } finally {
            CURRENT.set(outer);
        }
    }

    /** The counter includes this call while its query runs. */
    public void countRunningIn(AtomicInteger counter) {
        running = counter;
    }

    StateGate.Reading<Throwable> counted(StateGate.Reading<Throwable> query) {
        AtomicInteger counter = running;
        return counter == null
                ? query
                : () -> {
                    counter.incrementAndGet();
                    try {
                        return query.run();
                    } finally {
                        counter.decrementAndGet();
                    }
                };
    }

    static @Nullable Executor executorOf(@Nullable CallProgress progress) {
        return progress != null ? progress.executor : null;
    }

    /** Returns null unless the call that starts on this thread is to be detached. Only the first one is. */
    static @Nullable CallProgress takeDetaching() {
        CallProgress progress = CURRENT.get();
        if (progress == null || !progress.detaching) {
            return null;
        }
        progress.detaching = false;
        return progress;
    }

    boolean wantsSerialized() {
        return serialized;
    }

    /** Returns the placeholder for a method with this return type. */
    @Nullable Object continueIn(CompletableFuture<?> call, Class<?> returnType) {
        detached = call;
        return returnType.isPrimitive() && returnType != void.class
                ? Array.get(Array.newInstance(returnType, 1), 0)
                : null;
    }

    /** The result of a detached call; null if it ended before it was detached. */
    public @Nullable CompletableFuture<?> detached() {
        return detached;
    }

    void applied(CommandOutcome applied, byte[] bytes) {
        outcomeBytes = UnsafeByteOperations.unsafeWrap(bytes);
        outcome = applied;
    }

    /** The outcome of the last command that the call has applied; null if there is none. */
    public @Nullable CommandOutcome outcome() {
        return outcome;
    }

    /** The bytes from which {@link #outcome()} was parsed. */
    public ByteString outcomeBytes() {
        return outcomeBytes;
    }

    /** Tracks one call, until closed. */
    public static CallProgress track() {
        CallProgress progress = new CallProgress();
        CURRENT.set(progress);
        return progress;
    }

    /** Tracks one call, whose futures complete on the executor instead of the pool for the application's futures. */
    public static CallProgress track(Executor executor) {
        CallProgress progress = track();
        progress.executor = executor;
        return progress;
    }

    public static void markStarted() {
        CallProgress progress = CURRENT.get();
        if (progress != null) {
            progress.started = true;
        }
    }

    public static void markSucceeded() {
        CallProgress progress = CURRENT.get();
        if (progress != null) {
            progress.succeeded = true;
        }
    }

    /** Whether the call may have passed the bean's advice. If not, no command was proposed. */
    public boolean started() {
        return started;
    }

    /** Whether the method produced a result. */
    public boolean succeeded() {
        return succeeded;
    }

    @Override
    public void close() {
        CURRENT.set(null); // After remove(), the next call would allocate a weak reference.
    }
}
