package io.raftify.replication.call;

import org.jspecify.annotations.Nullable;

/** How far a call of {@code JsonCalls} on this thread got, which decides what its exception means. Internal to raftify. */
public final class CallProgress implements AutoCloseable {

    private static final ThreadLocal<@Nullable CallProgress> CURRENT = new ThreadLocal<>();

    private boolean started;
    private boolean succeeded;

    private CallProgress() {}

    /** Tracks one call, until closed. */
    public static CallProgress track() {
        CallProgress progress = new CallProgress();
        CURRENT.set(progress);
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
        CURRENT.remove();
    }
}
