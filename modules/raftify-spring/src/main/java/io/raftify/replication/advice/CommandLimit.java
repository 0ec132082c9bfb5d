package io.raftify.replication.advice;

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

    private static final long PAUSE_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

    /** Spring throws the same exception for a limit of zero as for a reached limit. Only the message tells them apart. */
    static final String LIMIT_OF_ZERO = "NO_CONCURRENCY";

    /** Calls outside commands are wrapped too, because Spring gives a wrapped call other permits than one from the proxy. */
    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        AtomicBoolean entered = new AtomicBoolean();
        MethodInvocation noted = new ReplacedInvocation(call, () -> {
            entered.set(true);
            return call.proceed();
        });
        while (true) {
            try {
                return limit.invoke(noted);
            } catch (RejectedExecutionException rejected) {
                if (entered.get() || !inCommand.getAsBoolean() || isFinal(rejected)) {
                    throw rejected;
                }
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    /** As with the policy {@code BLOCK}, only a limit of zero or an interruption ends the wait. The watchdog of commands reports a long one. */
    private static boolean isFinal(RejectedExecutionException rejected) {
        return String.valueOf(rejected.getMessage()).contains(LIMIT_OF_ZERO)
                || Thread.currentThread().isInterrupted();
    }
}
