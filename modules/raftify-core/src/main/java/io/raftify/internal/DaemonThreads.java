package io.raftify.internal;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates the threads of raftify. They are daemons, and take neither inheritable thread locals nor the context class loader from the
 * caller that happens to start them. Their loader is that of raftify, unless the factory is {@link #forApplicationCode()}. Thread-safe.
 */
public final class DaemonThreads implements ThreadFactory {

    private final Supplier<String> names;
    private final @Nullable ClassLoader loader;

    private DaemonThreads(Supplier<String> names, @Nullable ClassLoader loader) {
        this.names = names;
        this.loader = loader;
    }

    /** All threads have the same name. */
    public static DaemonThreads named(String name) {
        return new DaemonThreads(() -> name, DaemonThreads.class.getClassLoader());
    }

    /** Appends a counter to the prefix. */
    public static DaemonThreads numbered(String prefix, int first) {
        AtomicInteger next = new AtomicInteger(first);
        return new DaemonThreads(() -> prefix + next.getAndIncrement(), DaemonThreads.class.getClassLoader());
    }

    /**
     * A factory whose threads have the context class loader of the current thread, so call it while the application starts. For threads
     * that run the application's code or start threads that do. With DevTools, raftify's own loader does not see that code.
     */
    public DaemonThreads forApplicationCode() {
        return new DaemonThreads(names, Thread.currentThread().getContextClassLoader());
    }

    @Override
    public Thread newThread(Runnable task) {
        return adopt(new Thread(null, task, names.get(), 0, false));
    }

    /** Prepares an unstarted thread of a subclass. Only its constructor can prevent the inheritance of thread locals. */
    public Thread adopt(Thread thread) {
        thread.setDaemon(true);
        thread.setContextClassLoader(loader);
        return thread;
    }

    /** An executor with at most this many threads. It needs no shutdown, because a thread ends after a second without work. */
    public Executor onDemand(int threads) {
        ThreadPoolExecutor executor =
                new ThreadPoolExecutor(threads, threads, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), this);
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    /** Makes a task run with the current thread's context class loader, on a thread that several applications share. */
    public static Runnable withCurrentLoader(Runnable task) {
        ClassLoader application = Thread.currentThread().getContextClassLoader();
        return () -> {
            Thread thread = Thread.currentThread();
            ClassLoader own = thread.getContextClassLoader();
            thread.setContextClassLoader(application);
            try {
                task.run();
            } finally {
                thread.setContextClassLoader(own);
            }
        };
    }

    /**
     * An executor {@linkplain #forApplicationCode() for application code} that holds no thread while it has no work. Tasks that are
     * submitted after shutdown are discarded.
     */
    public static ScheduledThreadPoolExecutor executor(String name, int threads) {
        ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(
                threads, named(name).forApplicationCode(), new ThreadPoolExecutor.DiscardPolicy());
        executor.setKeepAliveTime(10, TimeUnit.SECONDS);
        executor.allowCoreThreadTimeOut(true);
        executor.setRemoveOnCancelPolicy(true);
        return executor;
    }
}
