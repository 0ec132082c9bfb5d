package io.raftify.replication.timers;

import io.raftify.annotation.Attempt;
import io.raftify.replication.support.DaemonThreads;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs attempts of effects, and interrupts those that exceed their timeout. */
final class EffectExecutor implements AutoCloseable {

    static final int THREADS = 16;

    private final ScheduledExecutorService workers = DaemonThreads.executor("raftify-effect", THREADS);
    private final ScheduledExecutorService timeouts = DaemonThreads.executor("raftify-effect-timeout", 1);

    /** Passes the failure, or null, to {@code ended} once the handler has returned, even if it ignored the interrupt. */
    void run(TaskHandlers.Effect effect, String key, Attempt attempt, Consumer<@Nullable Throwable> ended) {
        workers.execute(() -> {
            AtomicReference<@Nullable Throwable> thrown = new AtomicReference<>();
            FutureTask<Boolean> call = new FutureTask<>(
                    () -> {
                        try {
                            effect.invoke(key, attempt);
                        } catch (Throwable failure) {
                            thrown.set(failure);
                        }
                    },
                    true);
            Future<?> timeout =
                    timeouts.schedule(() -> call.cancel(true), effect.timeout().toNanos(), TimeUnit.NANOSECONDS);
            call.run();
            timeout.cancel(false);
            // A handler may return normally after an interrupt, without having done its work.
            ended.accept(
                    call.isCancelled()
                            ? new TimeoutException("The attempt exceeded its timeout of "
                                            + effect.timeout().toMillis() + " ms.")
                                    .initCause(thrown.get())
                            : thrown.get());
        });
    }

    @Override
    public void close() {
        workers.shutdownNow();
        timeouts.shutdownNow();
    }
}
