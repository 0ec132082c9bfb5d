package io.raftify.member.common;

import io.raftify.internal.DaemonThreads;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Names a member's own threads. Those of pools and clocks have the application's class loader, because they call the state machine and
 * listeners, or restart the member, whose apply thread inherits it.
 */
public final class MemberThreads {

    private MemberThreads() {}

    /** For threads that run none of the application's code. */
    public static ThreadFactory factory(String name) {
        return numbered(name);
    }

    public static ThreadFactory applicationFactory(String name) {
        return numbered(name).forApplicationCode();
    }

    private static DaemonThreads numbered(String name) {
        return DaemonThreads.numbered("raftify-" + name + "-", 1);
    }

    /** Runs tasks one after another; the transport bounds how many calls of a peer are unanswered. */
    public static ExecutorService lane(String name) {
        return Executors.newFixedThreadPool(1, factory(name));
    }

    /** Runs tasks side by side, with a bounded queue in front; beyond that it refuses. */
    public static ExecutorService pool(String name, int threads, int queued) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads, threads, 30, TimeUnit.SECONDS, new ArrayBlockingQueue<>(queued), applicationFactory(name));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    public static ScheduledThreadPoolExecutor clock(String name) {
        ScheduledThreadPoolExecutor clock = new ScheduledThreadPoolExecutor(1, applicationFactory(name));
        clock.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        return clock;
    }
}
