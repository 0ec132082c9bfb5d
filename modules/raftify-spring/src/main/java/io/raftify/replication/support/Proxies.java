package io.raftify.replication.support;

import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;

/** Looks through Spring's proxies. */
public final class Proxies {

    private Proxies() {}

    /** The object behind all proxies. */
    public static Object target(Object bean) {
        Object layer = bean;
        Object inner = AopProxyUtils.getSingletonTarget(layer);
        while (inner != null) {
            layer = inner;
            inner = AopProxyUtils.getSingletonTarget(layer);
        }
        return layer;
    }

    /** The name under which a bean was declared, also for the target of a scoped proxy. */
    public static String displayName(String name) {
        return ScopedProxyUtils.isScopedTarget(name) ? ScopedProxyUtils.getOriginalBeanName(name) : name;
    }
}
