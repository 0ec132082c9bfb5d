package io.raftify.service;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks of one stream on shared threads. A lane always gets one thread, so no client can starve another. Short tasks share that
 * thread, which saves a wake-up for each; if one turns out to be slow, another thread takes over the queue.
 */
final class Lane implements Executor {

    private static final Logger log = LoggerFactory.getLogger(Lane.class);
    private static final int MAX_THREADS = 64;
    private static final long STALL_MILLIS = 10;

    private final Executor threads;
    private final Semaphore spareThreads;
    private final ScheduledExecutorService timer;
    private final boolean blocking;
    private final Queue<Runnable> queue = new ArrayDeque<>();
    private int running;
    private long taken;
    private boolean watched;

    /**
     * @param spareThreads permits for each thread beyond the first, shared by all lanes
     * @param blocking whether each task gets a thread at once
     */
    Lane(Executor threads, Semaphore spareThreads, ScheduledExecutorService timer, boolean blocking) {
        this.threads = threads;
        this.spareThreads = spareThreads;
        this.timer = timer;
        this.blocking = blocking;
    }

    @Override
    public void execute(Runnable task) {
        boolean grown;
        synchronized (this) {
            queue.add(task);
            grown = (running == 0 || blocking) && grow();
            if (!grown) {
                watch();
            }
        }
        if (grown) {
            threads.execute(this::drain);
        }
    }

    private boolean grow() {
        boolean allowed = running == 0 || (running < MAX_THREADS && spareThreads.tryAcquire());
        if (allowed) {
            running++;
        }
        return allowed;
    }

    private void watch() {
        if (!watched) {
            watched = true;
            long before = taken;
            var unused = timer.schedule(() -> check(before), STALL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private synchronized void check(long before) {
        watched = false;
        if (!queue.isEmpty()) {
            if (taken == before && grow()) {
                threads.execute(this::drain);
            }
            watch();
        }
    }

    private void drain() {
        for (Runnable task = next(); task != null; task = next()) {
            try {
                task.run();
            } catch (RuntimeException | Error failure) {
                log.error("A step of a remote call failed", failure);
            }
            Thread.interrupted(); // The next call must not see an interrupt of this one.
        }
    }

    private synchronized @Nullable Runnable next() {
        Runnable task = queue.poll();
        if (task != null) {
            taken++;
        } else if (--running > 0) {
            spareThreads.release();
        }
        return task;
    }
}
