package io.raftify.engine;

import com.alipay.sofa.jraft.util.SPI;
import com.alipay.sofa.jraft.util.timer.DefaultRaftTimerFactory;
import com.alipay.sofa.jraft.util.timer.Timeout;
import com.alipay.sofa.jraft.util.timer.Timer;
import com.alipay.sofa.jraft.util.timer.TimerTask;
import io.raftify.internal.DaemonThreads;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The engine's timers for elections, votes and stepping down, found by its service loader. They sleep until something is due, and one that
 * the member's role does not need has no thread. The engine's wheel wakes up at every tick; its {@code DefaultTimer} keeps its thread,
 * and waits for it when it is stopped.
 */
@SPI(name = "raftify", priority = 100)
public final class QuietTimerFactory extends DefaultRaftTimerFactory {

    private static final long IDLE_SECONDS = 5;

    @Override
    public Timer createTimer(String name) {
        ScheduledThreadPoolExecutor clock = new ScheduledThreadPoolExecutor(
                1, DaemonThreads.numbered(name, 0).forApplicationCode());
        clock.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        clock.allowCoreThreadTimeOut(true);
        clock.setRemoveOnCancelPolicy(true);
        return new QuietTimer(clock);
    }

    private record QuietTimer(ScheduledThreadPoolExecutor clock) implements Timer {

        @Override
        public Timeout newTimeout(TimerTask task, long delay, TimeUnit unit) {
            Callable<Boolean> due = () -> {
                task.run(null); // The engine's one task, that of RepeatedTimer, does not look at its timeout.
                return true;
            };
            return new Scheduled(this, task, clock.schedule(due, delay, unit));
        }

        @Override
        public Set<Timeout> stop() {
            clock.shutdownNow();
            return Set.of();
        }
    }

    private record Scheduled(Timer timer, TimerTask task, Future<?> future) implements Timeout {

        @Override
        public boolean isExpired() {
            return future.isDone() && !future.isCancelled();
        }

        @Override
        public boolean isCancelled() {
            return future.isCancelled();
        }

        @Override
        public boolean cancel() {
            return future.cancel(false);
        }
    }
}
