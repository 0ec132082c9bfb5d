package io.raftify.replication.scan;

import io.raftify.replication.model.CheckedBean;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.cache.annotation.AnnotationCacheOperationSource;
import org.springframework.cache.config.CacheManagementConfigUtils;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationSource;
import org.springframework.cache.interceptor.CacheableOperation;

/** Refuses {@code @Cacheable} on a command or a query if AspectJ weaves the cache into the class, because only a proxy can skip it. */
@NullMarked
final class WovenCacheCheck {

    private WovenCacheCheck() {}

    static void check(CheckedBean bean, Set<Method> methods, BeanFactory beanFactory) {
        if (!beanFactory.containsBean(CacheManagementConfigUtils.CACHE_ASPECT_BEAN_NAME)) {
            return;
        }
        CacheOperationSource caching = new AnnotationCacheOperationSource(false);
        for (Method method : methods) {
            Collection<CacheOperation> operations = caching.getCacheOperations(method, bean.type());
            if (operations != null && operations.stream().anyMatch(CacheableOperation.class::isInstance)) {
                throw bean.refused(
                        method,
                        "The method is @Cacheable, and AspectJ weaves that cache into the class, so each member would answer from its own stale cache.",
                        "Remove @Cacheable. To cache the result, do so in another bean, and evict it on events.");
            }
        }
    }
}
