package io.raftify.coordination;

import io.raftify.internal.DaemonThreads;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;

/** Runs a task ten times a second on its own thread, from the member's start until this bean is destroyed. */
final class PeriodicTask implements SmartLifecycle, AutoCloseable {

    private static final long INTERVAL_MILLIS = 100;
    private static final Logger log = LoggerFactory.getLogger(PeriodicTask.class);

    private final Thread thread;
    private volatile boolean closed;

    PeriodicTask(String name, Runnable task) {
        thread = DaemonThreads.named(name).forApplicationCode().newThread(() -> repeat(name, task));
    }

    private void repeat(String name, Runnable task) {
        boolean failing = false;
        while (!closed) {
            try {
                task.run();
                failing = false;
            } catch (RuntimeException | Error failure) {
                // Even after an Error: if this thread ended on the leader, no lease in the cluster would expire.
                if (!failing && !closed) {
                    log.warn("Task {} failed and will be retried: {}", name, failure.toString());
                }
                failing = true;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(INTERVAL_MILLIS));
        }
    }

    @Override
    public int getPhase() {
        return Integer.MIN_VALUE + 1;
    }

    @Override
    public void start() {
        thread.start();
    }

    /** Keeps running, because tasks that are still finishing may hold locks. */
    @Override
    public void stop() {}

    @Override
    public boolean isRunning() {
        return thread.isAlive();
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }
}
