package io.raftify.replication.timers;

import io.raftify.annotation.Attempt;
import io.raftify.client.tracing.AgentTraces;
import io.raftify.internal.DaemonThreads;
import io.raftify.leadership.work.LeaderWork;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs each attempt of an effect on a thread of its own. The concurrency of the tasks bounds the number of threads. */
final class EffectExecutor implements AutoCloseable {

    /** Receives what happens to one attempt, in order, on the executor for events. */
    interface Listener {

        void timedOut();

        /**
         * The method has returned or thrown.
         *
         * @param afterInterrupt whether it had noticed an interrupt, so that a normal return does not prove success
         */
        void ended(@Nullable Throwable thrown, boolean afterInterrupt);
    }

    private static final int IDLE_SECONDS = 10;

    private final ScheduledExecutorService events;
    private final ExecutorService workers;
    private final ScheduledExecutorService timeouts = DaemonThreads.executor("raftify-effect-timeout", 1);

    EffectExecutor(ScheduledExecutorService events) {
        DaemonThreads threads = DaemonThreads.named(EffectThread.NAME).forApplicationCode();
        this.events = events;
        this.workers = new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                work -> threads.adopt(new EffectThread(work)),
                new ThreadPoolExecutor.DiscardPolicy());
    }

    /** @param interruptAfter the effect's timeout, or more */
    void run(Effect effect, String key, Attempt attempt, Duration interruptAfter, Listener listener) {
        try {
            Runnable work = () -> new Run((EffectThread) Thread.currentThread(), listener)
                    .perform(effect, key, attempt, interruptAfter);
            workers.execute(() -> AgentTraces.runWithoutTrace(work));
        } catch (OutOfMemoryError noThread) {
            events.execute(() -> listener.ended(noThread, false));
        }
    }

    private final class Run {

        private final EffectThread thread;
        private final Listener listener;
        private boolean ended;
        private boolean interrupted;
        private @Nullable Future<?> pendingInterrupt;

        Run(EffectThread thread, Listener listener) {
            this.thread = thread;
            this.listener = listener;
        }

        void perform(Effect effect, String key, Attempt attempt, Duration interruptAfter) {
            thread.begin(effect.task());
            Future<?> timeout = timeouts.schedule(
                    () -> timeOut(interruptAfter.minus(effect.timeout())),
                    effect.timeout().toNanos(),
                    TimeUnit.NANOSECONDS);
            Throwable thrown = null;
            try (LeaderWork unused = LeaderWork.beginEffect(effect.task())) {
                effect.invoke(key, attempt);
            } catch (Throwable failure) {
                thrown = failure;
            }
            timeout.cancel(false);
            end(thrown);
        }

        private synchronized void timeOut(Duration untilInterrupt) {
            if (!ended) {
                events.execute(listener::timedOut);
                pendingInterrupt = timeouts.schedule(this::interrupt, untilInterrupt.toNanos(), TimeUnit.NANOSECONDS);
            }
        }

        private synchronized void interrupt() {
            if (!ended) {
                interrupted = true;
                thread.interrupt();
            }
        }

        private synchronized void end(@Nullable Throwable thrown) {
            ended = true;
            if (pendingInterrupt != null) {
                pendingInterrupt.cancel(false);
            }
            boolean afterInterrupt = !thread.end() && interrupted;
            events.execute(() -> listener.ended(thrown, afterInterrupt));
        }
    }

    /** Interrupts the running attempts. The executor for events must have been shut down, so that none of them completes its effect. */
    @Override
    public void close() {
        workers.shutdownNow();
        timeouts.shutdownNow();
    }
}
