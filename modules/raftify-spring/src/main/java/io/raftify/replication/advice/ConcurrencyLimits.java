package io.raftify.replication.advice;

import io.raftify.replication.model.StateGate;
import io.raftify.replication.support.Declarations;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.interceptor.ConcurrencyThrottleInterceptor;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.resilience.annotation.ConcurrencyLimit;

/**
 * Makes commands respect {@code @ConcurrencyLimit}, which applications use as a lock.
 *
 * <p>Spring's own advice cannot run in a command. It may reject the call on one member only. It would also wait forever for a request
 * that holds the permit while it waits for that command. So each limit has a second set of permits here. A command always waits for one,
 * and a request returns its permit while it waits for a command or query. Thread-safe.
 *
 * @since 0.1.0
 */
public final class ConcurrencyLimits {

    private static final Logger log = LoggerFactory.getLogger(ConcurrencyLimits.class);

    /** The limits of which this thread has a permit, in the order in which it took them. */
    private static final ThreadLocal<List<Limit>> HELD = ThreadLocal.withInitial(ArrayList::new);

    private final Map<Object, Limit> limits = new ConcurrentHashMap<>();
    private final BooleanSupplier inCommand;
    private final UnaryOperator<@Nullable String> placeholders;

    ConcurrencyLimits(BooleanSupplier inCommand, UnaryOperator<@Nullable String> placeholders) {
        this.inCommand = inCommand;
        this.placeholders = placeholders;
    }

    /** Runs a call that may wait for a command, and lets commands use this thread's permits meanwhile. */
    public static @Nullable Object withoutPermits(StateGate.Reading<Throwable> call) throws Throwable {
        List<Limit> held = List.copyOf(HELD.get());
        HELD.get().clear();
        held.forEach(Limit::lend);
        try {
            return call.run();
        } finally {
            held.forEach(Limit::takeBack);
            HELD.get().addAll(held);
        }
    }

    /** Whether this thread is inside a method with a limit. */
    public static boolean hasPermits() {
        return !HELD.get().isEmpty();
    }

    /** The advice for one proxy. Its commands and queries need no permit in a command, because the state lock excludes other callers. */
    MethodInterceptor around(MethodInterceptor advice, Class<?> type, Set<Method> replicated) {
        Object bean = new Object();
        Map<Method, Optional<Limit>> byMethod = new ConcurrentHashMap<>();
        return call -> {
            Optional<Limit> limit = byMethod.computeIfAbsent(call.getMethod(), called -> {
                Method own = Declarations.own(called, type);
                return replicated.contains(own) ? Optional.empty() : limitOf(advice, bean, type, own);
            });
            MethodInvocation limited = new ReplacedInvocation(
                    call,
                    () -> limit.isEmpty() ? call.proceed() : limit.get().run(call, type, inCommand.getAsBoolean()));
            return inCommand.getAsBoolean() ? limited.proceed() : advice.invoke(limited);
        };
    }

    /** As in Spring, a method's annotation has its own permits, and the methods without one share those of their bean. */
    private Optional<Limit> limitOf(MethodInterceptor advice, Object bean, Class<?> type, Method method) {
        if (advice instanceof ConcurrencyThrottleInterceptor throttle) {
            return shared(throttle, throttle.getConcurrencyLimit());
        }
        ConcurrencyLimit own = AnnotatedElementUtils.findMergedAnnotation(method, ConcurrencyLimit.class);
        ConcurrencyLimit declared = own != null
                ? own
                : Objects.requireNonNull(AnnotatedElementUtils.findMergedAnnotation(type, ConcurrencyLimit.class));
        String text = placeholders.apply(declared.limitString());
        int permits = text == null || text.isBlank() ? declared.limit() : Integer.parseInt(text);
        return shared(own != null ? List.of(bean, method) : bean, permits);
    }

    private Optional<Limit> shared(Object scope, int permits) {
        return permits > 0
                ? Optional.of(limits.computeIfAbsent(scope, unused -> new Limit(permits)))
                : Optional.empty();
    }

    private static final class Limit {

        private final int size;
        private final Semaphore permits;
        private final AtomicInteger lent = new AtomicInteger();
        private final AtomicBoolean warned = new AtomicBoolean();

        Limit(int size) {
            this.size = size;
            this.permits = new Semaphore(size, true);
        }

        @Nullable Object run(MethodInvocation call, Class<?> type, boolean inCommand) throws Throwable {
            List<Limit> held = HELD.get();
            if (held.contains(this)) {
                return call.proceed();
            }
            permits.acquireUninterruptibly();
            held.add(this);
            try {
                if (inCommand && lent.get() >= size && !warned.getAndSet(true)) {
                    log.warn(
                            "A command has entered {}.{} beyond its @ConcurrencyLimit, because the caller that holds the limit waits for a"
                                    + " command or query. If the limit guards an object, finish using that object before you call a replicated bean.",
                            type.getSimpleName(),
                            call.getMethod().getName());
                }
                return call.proceed();
            } finally {
                held.remove(this);
                permits.release();
            }
        }

        void lend() {
            lent.incrementAndGet();
            permits.release();
        }

        void takeBack() {
            permits.acquireUninterruptibly();
            lent.decrementAndGet();
        }
    }
}
