package io.raftify.chaos.simulated;

import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Stands for {@code MemberThreads}. What a thread does, it does at one moment, and somewhat later than it was asked to. */
public final class SimulatedThreads {

    private static final int LONGEST_WAKE_NANOS = 200_000;

    private SimulatedThreads() {}

    public static ThreadFactory factory(String name) {
        return task -> new Thread(name) {
            @Override
            public synchronized void start() {
                Simulation.current().at(awake(), task);
            }
        };
    }

    public static ExecutorService lane(String name) {
        return new Lane();
    }

    public static ExecutorService pool(String name, int threads, int queued) {
        return new Lane();
    }

    public static ScheduledThreadPoolExecutor clock(String name) {
        return new Clock();
    }

    private static long awake() {
        Simulation simulation = Simulation.current();
        return simulation.now() + simulation.random().nextInt(LONGEST_WAKE_NANOS);
    }

    /** One thread. */
    private static final class Lane extends AbstractExecutorService {

        private long busyUntil;
        private boolean closed;

        @Override
        public void execute(Runnable task) {
            if (closed) {
                throw new RejectedExecutionException("closed");
            }
            busyUntil = Math.max(busyUntil, awake());
            Simulation.current().at(busyUntil, () -> {
                if (!closed) {
                    task.run();
                }
            });
        }

        @Override
        public void shutdown() {
            closed = true;
        }

        @Override
        public List<Runnable> shutdownNow() {
            closed = true;
            return List.of();
        }

        @Override
        public boolean isShutdown() {
            return closed;
        }

        @Override
        public boolean isTerminated() {
            return closed;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return closed;
        }
    }

    /** One that never gets a thread. Nobody cancels what it is to do. */
    private static final class Clock extends ScheduledThreadPoolExecutor {

        Clock() {
            super(0);
        }

        @Override
        public void execute(Runnable task) {
            schedule(task, 0, TimeUnit.NANOSECONDS);
        }

        @Override
        @SuppressWarnings("NullAway")
        public @Nullable ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            if (isShutdown()) {
                throw new RejectedExecutionException("closed");
            }
            Simulation.current().at(awake() + unit.toNanos(delay), () -> {
                if (!isShutdown()) {
                    task.run();
                }
            });
            return null;
        }

        @Override
        @SuppressWarnings("NullAway")
        public @Nullable ScheduledFuture<?> scheduleWithFixedDelay(
                Runnable task, long first, long delay, TimeUnit unit) {
            return schedule(
                    () -> {
                        task.run();
                        if (!isShutdown()) {
                            scheduleWithFixedDelay(task, delay, delay, unit);
                        }
                    },
                    first,
                    unit);
        }
    }
}
