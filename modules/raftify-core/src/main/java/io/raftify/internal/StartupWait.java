package io.raftify.internal;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The waits of an application's start, which end at a shutdown. Spring closes no context while it starts, so the waiting thread has to
 * notice the shutdown itself: the JVM has begun to exit, or the thread is interrupted.
 */
public final class StartupWait {

    private static final long POLL_MILLIS = 10;

    private StartupWait() {}

    /**
     * Waits for a condition or a timeout, without which the start must not continue.
     *
     * @throws CancellationException at a shutdown
     */
    public static void required(BooleanSupplier condition, Duration timeout) {
        if (!optional(condition, timeout)) {
            throw cancelled();
        }
    }

    /** Like {@link #required}, without a condition. */
    public static void pause(Duration duration) {
        required(() -> false, duration);
    }

    /**
     * Waits for a condition or a timeout. Returns false if the JVM exits first, so that the start can finish and Spring can close the
     * context in order.
     *
     * @throws CancellationException if the thread is interrupted, because Spring may have given up closing the context
     */
    public static boolean optional(BooleanSupplier condition, Duration timeout) {
        long began = System.nanoTime();
        while (!condition.getAsBoolean() && System.nanoTime() - began < timeout.toNanos()) {
            if (isJvmExiting()) {
                return false;
            }
            try {
                // This is no sleep, because closing a context interrupts its start only in a wait without a timeout.
                new CompletableFuture<Boolean>()
                        .completeOnTimeout(true, POLL_MILLIS, TimeUnit.MILLISECONDS)
                        .get();
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw cancelled();
            } catch (ExecutionException impossible) {
                throw new IllegalStateException(impossible);
            }
        }
        return true;
    }

    /**
     * Runs blocking I/O on another thread, because an interrupt does not end every read. The task must limit its own duration.
     *
     * @throws CancellationException at a shutdown, when the task is interrupted and left behind
     */
    public static void run(String threadName, Runnable task) {
        FutureTask<Boolean> running = new FutureTask<>(task, true);
        DaemonThreads.named(threadName).forApplicationCode().newThread(running).start();
        try {
            required(running::isDone, Duration.ofNanos(Long.MAX_VALUE));
            running.get();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw cancelled();
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof RuntimeException thrown
                    ? thrown
                    : new CompletionException(failed.getCause());
        } finally {
            running.cancel(true);
        }
    }

    /**
     * Lets long work of the start end between two of its steps.
     *
     * @throws CancellationException at a shutdown
     */
    public static void checkShutdown() {
        if (Thread.currentThread().isInterrupted() || isJvmExiting()) {
            throw cancelled();
        }
    }

    /** The JVM refuses to change its shutdown hooks once it runs them. This thread is no hook, so nothing is removed. */
    private static boolean isJvmExiting() {
        try {
            Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
            return false;
        } catch (IllegalStateException exiting) {
            return true;
        }
    }

    private static CancellationException cancelled() {
        return new CancellationException(
                "The start was cancelled, because the application is shutting down. The next start repeats this step.");
    }
}
