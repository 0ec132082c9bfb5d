package io.raftify.replication.advice;

import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

/** A concurrency limit for which a command waits even with the policy {@code REJECT}, since only one member would reject it. */
record CommandLimit(MethodInterceptor limit, BooleanSupplier inCommand) implements MethodInterceptor {

    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final long PAUSE_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

    /** Calls outside commands are wrapped too, because Spring gives a wrapped call other permits than one from the proxy. */
    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        AtomicBoolean entered = new AtomicBoolean();
        MethodInvocation noted = new ReplacedInvocation(call, () -> {
            entered.set(true);
            return call.proceed();
        });
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (true) {
            try {
                return limit.invoke(noted);
            } catch (RejectedExecutionException rejected) {
                if (entered.get() || !inCommand.getAsBoolean() || System.nanoTime() - deadline > 0) {
                    throw rejected;
                }
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }
}
