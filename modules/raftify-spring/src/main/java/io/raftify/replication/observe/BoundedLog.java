package io.raftify.replication.observe;

import io.raftify.internal.DaemonThreads;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.MDC;

/** Writes log lines for threads that must go on even if the log output blocks, such as the one that renews locks. Thread-safe. */
final class BoundedLog {

    private static final long PATIENCE_MILLIS = 200;

    private final Executor thread;
    private CompletableFuture<Void> writing = CompletableFuture.completedFuture(null);

    BoundedLog(String threadName) {
        this.thread = DaemonThreads.executor(threadName, 1);
    }

    /**
     * Runs the logging call with the caller's MDC, and waits a moment for it.
     *
     * @return false if the line was dropped, because the previous one is still being written
     */
    boolean write(Runnable line) {
        Map<String, String> context = MDC.getCopyOfContextMap();
        CompletableFuture<Void> written;
        synchronized (this) {
            if (!writing.isDone()) {
                return false;
            }
            written = CompletableFuture.runAsync(() -> withContext(context != null ? context : Map.of(), line), thread);
            writing = written;
        }
        written.copy()
                .completeOnTimeout(null, PATIENCE_MILLIS, TimeUnit.MILLISECONDS)
                .join();
        return true;
    }

    private static void withContext(Map<String, String> context, Runnable line) {
        MDC.setContextMap(context);
        try {
            line.run();
        } finally {
            MDC.clear();
        }
    }
}
