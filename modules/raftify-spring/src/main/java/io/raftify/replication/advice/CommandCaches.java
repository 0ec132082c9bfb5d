package io.raftify.replication.advice;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.interceptor.CachePutOperation;
import org.springframework.cache.interceptor.CacheableOperation;
import org.springframework.util.function.SingletonSupplier;

/** The caches that commands update. They are cleared when the state changes without those commands, as on a standby. Thread-safe. */
public final class CommandCaches {
    private static final Logger log = LoggerFactory.getLogger(CommandCaches.class);

    private final Set<String> names = ConcurrentHashMap.newKeySet();
    private final Supplier<List<CacheManager>> managers;

    public CommandCaches(BeanFactory beanFactory) {
        this.managers = SingletonSupplier.of(
                () -> beanFactory.getBeanProvider(CacheManager.class).stream().toList());
    }

    /** Records a method that a command can call. */
    void add(CacheInterceptor advice, Method method, Class<?> type) {
        CacheUpdates.operations(advice, method, type).stream()
                .filter(operation -> !(operation instanceof CacheableOperation))
                .forEach(operation -> names.addAll(operation.getCacheNames()));
        // Now, because the apply thread must not create beans.
        var unused = managers.get();
    }

    /** Keeps what an unverified command computes out of the caches. */
    MethodInterceptor unlessInDoubt(
            BooleanSupplier inDoubt, CacheInterceptor advice, Class<?> type, MethodInterceptor updates) {
        return call -> {
            if (!inDoubt.getAsBoolean()
                    || CacheUpdates.operations(advice, call.getMethod(), type).stream()
                            .noneMatch(CachePutOperation.class::isInstance)) {
                return updates.invoke(call);
            }
            CacheUpdates.operations(advice, call.getMethod(), type)
                    .forEach(operation -> operation.getCacheNames().forEach(this::clear));
            return call.proceed();
        };
    }

    public void clear() {
        names.forEach(this::clear);
    }

    private void clear(String name) {
        try {
            managers.get().stream()
                    .filter(manager -> manager.getCacheNames().contains(name))
                    .flatMap(manager -> Stream.ofNullable(manager.getCache(name)))
                    .forEach(Cache::invalidate);
        } catch (RuntimeException failure) {
            log.warn("The cache '{}' was not cleared, and may be stale on this member. Clear it.", name, failure);
        }
    }
}
