package io.raftify.replication.advice;

import io.raftify.internal.EffectCalls;
import io.raftify.replication.model.StateGate;
import io.raftify.replication.model.StateGate.Inside;
import io.raftify.replication.support.Declarations;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.interceptor.CacheOperationSource;
import org.springframework.cache.interceptor.CacheableOperation;
import org.springframework.util.function.SingletonSupplier;

/** The rules for advice outside commands. They change no entry, so they hold at every format level. Thread-safe. */
@NullMarked
final class CallerAdvice {

    private static final Logger log = LoggerFactory.getLogger(CallerAdvice.class);

    private final StateGate gate;
    private final Set<String> uncached = new ConcurrentSkipListSet<>();

    CallerAdvice(StateGate gate) {
        this.gate = gate;
    }

    /** Null if the advice runs as it is declared. */
    @Nullable MethodInterceptor ruleFor(AdviceKind kind, MethodInterceptor advice, Class<?> type, Set<Method> replicated) {
        return switch (kind) {
            case ASYNC ->
                call -> isInEffect() && returnsNothing(call.getMethod()) ? call.proceed() : advice.invoke(call);
            case CACHE -> replicated.isEmpty() ? null : withoutLookups((CacheInterceptor) advice, type, replicated);
            default -> null;
        };
    }

    /** A cache would answer a query with an old state, and a command without running it. Puts and evictions stay. */
    private MethodInterceptor withoutLookups(CacheInterceptor cache, Class<?> type, Set<Method> replicated) {
        replicated.stream()
                .filter(method -> CacheUpdates.isCacheable(cache, method, type))
                .forEach(method -> uncached.add(nameOf(type) + "." + Declarations.describe(method)));
        CacheOperationSource updates = (method, target) -> CacheUpdates.operations(cache, method, type).stream()
                .filter(operation -> !(operation instanceof CacheableOperation))
                .toList();
        SingletonSupplier<CacheInterceptor> updating =
                SingletonSupplier.of(() -> CacheUpdates.configureLike(cache, updates, new CacheInterceptor()));
        Map<Method, Boolean> skipped = new ConcurrentHashMap<>();
        return call -> {
            // Entries below format level 4 get here, and must replay as they ran.
            boolean skips = gate.inside() != Inside.COMMAND
                    && skipped.computeIfAbsent(
                            call.getMethod(),
                            called -> replicated.contains(Declarations.own(called, type))
                                    && CacheUpdates.isCacheable(cache, called, type));
            return (skips ? updating.obtain() : cache).invoke(call);
        };
    }

    /** The class of an imported bean is generated from its interface. */
    private static String nameOf(Class<?> type) {
        return (Proxy.isProxyClass(type) ? type.getInterfaces()[0] : type).getSimpleName();
    }

    void logSkippedCaches() {
        if (!uncached.isEmpty()) {
            log.info(
                    "@Cacheable is skipped on {}, because a command or a query must run at each call. To cache a result, do so in"
                            + " another bean, and evict it on events.",
                    String.join(", ", uncached));
        }
    }

    /** A query that the effect calls holds the state lock, so its work must not move to this thread. */
    private boolean isInEffect() {
        return EffectCalls.isMarked() && gate.inside() == Inside.NOTHING;
    }

    /** The caller of such a method can neither wait for it nor learn of its failure. */
    private static boolean returnsNothing(Method method) {
        return method.getReturnType() == void.class
                || method.getReturnType().getName().equals("kotlin.Unit");
    }
}
