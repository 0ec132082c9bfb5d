package io.raftify.replication.deploy;

import io.raftify.internal.DaemonThreads;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Repeats a step on a thread of its own for as long as it asks for that. It holds no thread in between. */
final class Loop implements AutoCloseable {

    /** The step has nothing more to do until the next {@link #wake}. */
    static final long DONE = -1;

    private static final Logger log = LoggerFactory.getLogger(Loop.class);

    private final ScheduledThreadPoolExecutor thread;
    private final LongSupplier step;
    private final AtomicBoolean queued = new AtomicBoolean();
    private @Nullable Future<?> next;

    /** The step returns the nanoseconds until its next run, or {@link #DONE}. */
    Loop(String name, LongSupplier step) {
        this.thread = DaemonThreads.executor(name, 1);
        this.step = step;
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    void wake() {
        if (queued.compareAndSet(false, true)) {
            thread.execute(this::run);
        }
    }

    private void run() {
        queued.set(false);
        if (next != null) {
            next.cancel(false);
        }
        try {
            long pause = step.getAsLong();
            next = pause == DONE ? null : thread.schedule(this::wake, pause, TimeUnit.NANOSECONDS);
        } catch (RuntimeException | OutOfMemoryError failure) {
            log.warn("A step of the deployment failed, and is repeated", failure);
        }
    }

    /** Does not interrupt, which would close the files that the step is using. */
    @Override
    public void close() {
        thread.shutdown();
    }
}
