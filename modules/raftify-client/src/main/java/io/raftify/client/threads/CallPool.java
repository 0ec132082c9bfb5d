package io.raftify.client.threads;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Continues asynchronous calls outside the common pool, which any parallel stream can fill. Internal to raftify, and thread-safe.
 *
 * <p>Each pool has the size and the thread factory of the common pool, so that the application's code finds the same context class loader
 * in both. A pool is never shut down, because futures also complete after a shutdown. Its threads are daemons, and end when they are idle.
 */
public final class CallPool implements Executor {

    private static final int DEFAULT_SPARES = 256;
    private static final int MAX_SPARES = Short.MAX_VALUE;

    private static final Duration IDLE_TIME = Duration.ofSeconds(10);

    /** Completes the application's futures. Their stages may block, so raftify's own work must not wait for this pool. */
    public static final Executor FUTURES = new CallPool("raftify-future-");

    /** Reads the outcomes of the commands that timers and effects propose. */
    public static final Executor TASKS = new CallPool("raftify-task-outcome-");

    /** Sends a call again, or finds another member for it. */
    public static final Executor RETRIES = new CallPool("raftify-retry-");

    private final String prefix;
    private final AtomicInteger workers = new AtomicInteger();
    private final ForkJoinPool pool;

    CallPool(String prefix) {
        this.prefix = prefix;
        int parallelism = Math.max(1, ForkJoinPool.getCommonPoolParallelism());
        int spares = Integer.getInteger("java.util.concurrent.ForkJoinPool.common.maximumSpares", DEFAULT_SPARES);
        this.pool = new ForkJoinPool(
                parallelism,
                this::newWorker,
                ForkJoinPool.commonPool().getUncaughtExceptionHandler(),
                /* asyncMode= */ false,
                /* corePoolSize= */ 0,
                /* maximumPoolSize= */ parallelism + Math.max(0, Math.min(spares, MAX_SPARES)),
                /* minimumRunnable= */ 1,
                /* saturate= */ null,
                IDLE_TIME.toSeconds(),
                TimeUnit.SECONDS);
    }

    @Override
    public void execute(Runnable task) {
        pool.execute(task);
    }

    /** A worker always inherits the thread locals of its creator, so a thread that has none creates it. */
    private ForkJoinWorkerThread newWorker(ForkJoinPool owner) {
        String name = prefix + workers.incrementAndGet();
        CompletableFuture<ForkJoinWorkerThread> created = CompletableFuture.supplyAsync(
                () -> ForkJoinPool.commonPool().getFactory().newThread(owner), task -> {
                    Thread creator = new Thread(null, task, name, 0, false);
                    creator.setContextClassLoader(Thread.currentThread().getContextClassLoader());
                    creator.start();
                });

        // If a worker waited in join(), its pool would create yet another worker.
        Semaphore done = new Semaphore(0);
        var unused = created.whenComplete((thread, failure) -> done.release());
        done.acquireUninterruptibly();

        ForkJoinWorkerThread worker = created.join();
        worker.setName(name);
        return worker;
    }
}
