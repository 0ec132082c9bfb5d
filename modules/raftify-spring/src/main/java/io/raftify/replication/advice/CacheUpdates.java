package io.raftify.replication.advice;

import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationSource;
import org.springframework.cache.interceptor.CacheableOperation;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.util.function.SingletonSupplier;

/** Cache advice inside a command. The method always runs once, and the evictions cannot change its outcome. */
final class CacheUpdates implements MethodInterceptor {

    private static final Logger log = LoggerFactory.getLogger(CacheUpdates.class);

    private final CacheInterceptor cache;
    private final SingletonSupplier<CacheInterceptor> evicting = SingletonSupplier.of(this::evictingCopy);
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
        SingleRun run = new SingleRun(call);
        try {
            Object updating = evicting.obtain().invoke(new ReplacedInvocation(call, run::proceed));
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
            if (failure != run.thrown) {
                log.warn(
                        "The cache of {} was not updated in a command, and may be stale on this member. Clear it.",
                        call.getMethod(),
                        failure);
            }
        }
        return run.proceed();
    }

    /** Finds nothing, and evicts instead of putting. A put would hand out an object of the state, or a value that is then rolled back. */
    @SuppressWarnings("serial")
    private CacheInterceptor evictingCopy() {
        return configureLike(cache, cache.getCacheOperationSource(), new CacheInterceptor() {
            @Override
            protected Cache.@Nullable ValueWrapper doGet(Cache target, Object key) {
                return null;
            }

            @Override
            protected @Nullable CompletableFuture<?> doRetrieve(Cache target, Object key) {
                return null;
            }

            @Override
            protected void doPut(Cache target, Object key, @Nullable Object value) {
                doEvict(target, key, false);
            }
        });
    }

    /** Gives the copy these operations, and all other settings of the original. */
    static CacheInterceptor configureLike(
            CacheInterceptor cache, @Nullable CacheOperationSource operations, CacheInterceptor copy) {
        copy.configure(cache::getErrorHandler, cache::getKeyGenerator, cache::getCacheResolver, null);
        copy.setCacheOperationSource(operations);
        // Spring has no getter for it.
        if (new DirectFieldAccessor(cache).getPropertyValue("beanFactory") instanceof BeanFactory beans) {
            copy.setBeanFactory(beans);
        }
        copy.afterSingletonsInstantiated();
        return copy;
    }

    static Collection<CacheOperation> operations(CacheInterceptor cache, Method method, Class<?> type) {
        CacheOperationSource source = cache.getCacheOperationSource();
        Collection<CacheOperation> operations = source == null ? null : source.getCacheOperations(method, type);
        return operations != null ? operations : List.of();
    }

    static boolean isCacheable(CacheInterceptor cache, Method method, Class<?> type) {
        return operations(cache, method, type).stream().anyMatch(CacheableOperation.class::isInstance);
    }

    /** A call that runs once, and then repeats its outcome. */
    private static final class SingleRun {

        private final MethodInvocation call;
        private boolean started;
        private @Nullable Object result;
        private @Nullable Exception thrown;

        SingleRun(MethodInvocation call) {
            this.call = call;
        }

        @Nullable Object proceed() throws Throwable {
            if (!started) {
                started = true;
                try {
                    result = call.proceed();
                } catch (Exception failure) {
                    thrown = failure;
                }
            }
            if (thrown != null) {
                throw thrown;
            }
            return result;
        }
    }
}
