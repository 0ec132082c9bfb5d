package io.raftify.replication.advice;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationSource;
import org.springframework.cache.interceptor.CacheableOperation;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;

/** Cache advice inside a command. The method always runs; evictions and puts follow it, and cannot change its outcome. */
final class CacheUpdates implements MethodInterceptor {

    private static final Logger log = LoggerFactory.getLogger(CacheUpdates.class);

    private final CacheInterceptor cache;
    private final Class<?> type;

    CacheUpdates(CacheInterceptor cache, Class<?> type) {
        this.cache = cache;
        this.type = type;
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        Collection<CacheOperation> operations = operations(cache, call.getMethod(), type);
        if (operations.stream().allMatch(CacheableOperation.class::isInstance)) {
            return call.proceed();
        }
        Finished finished;
        try {
            finished = new Finished(call, call.proceed(), null);
        } catch (Exception thrown) {
            finished = new Finished(call, null, thrown);
        }
        try {
            Object updating = cache.invoke(finished);
            ReactiveAdapter reactive = updating == null
                    ? null
                    : ReactiveAdapterRegistry.getSharedInstance().getAdapter(updating.getClass());
            if (reactive != null
                    && !(updating instanceof CompletionStage<?>)
                    && operations.stream().noneMatch(CacheableOperation.class::isInstance)) {
                // The method's work and the update both wait for the subscription.
                return updating;
            }
        } catch (Exception failure) {
            if (failure != finished.thrown()) {
                log.warn(
                        "The cache of {} was not updated in a command, and may be stale on this member. Clear it.",
                        call.getMethod(),
                        failure);
            }
        }
        return finished.proceed();
    }

    static Collection<CacheOperation> operations(CacheInterceptor cache, Method method, Class<?> type) {
        CacheOperationSource source = cache.getCacheOperationSource();
        Collection<CacheOperation> operations = source == null ? null : source.getCacheOperations(method, type);
        return operations != null ? operations : List.of();
    }

    /** A call that repeats its outcome instead of running again. */
    private record Finished(
            MethodInvocation call,
            @Nullable Object result,
            @Nullable Exception thrown) implements MethodInvocation {

        @Override
        public @Nullable Object proceed() throws Exception {
            if (thrown != null) {
                throw thrown;
            }
            return result;
        }

        @Override
        public Method getMethod() {
            return call.getMethod();
        }

        @Override
        public @Nullable Object[] getArguments() {
            return call.getArguments();
        }

        @Override
        public @Nullable Object getThis() {
            return call.getThis();
        }

        @Override
        public AccessibleObject getStaticPart() {
            return call.getStaticPart();
        }
    }
}
