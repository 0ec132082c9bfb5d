package io.raftify.replication.scan;

import io.raftify.replication.ReplicatedBeanException;
import io.raftify.replication.model.CheckedBean;
import io.raftify.replication.support.Proxies;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Collection;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.SpringProxy;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;

/** Sees to it that every call from outside gets from the bean's proxies to the log, and past everything else before that. */
final class ProxyCheck {

    private final CheckedBean bean;
    private final Collection<Method> marked;

    ProxyCheck(CheckedBean bean, Collection<Method> marked) {
        this.bean = bean;
        this.marked = marked;
    }

    /** The layer of proxies that takes calls to the log; null if there is none. */
    static @Nullable Advised layer(@Nullable Object bean) {
        Object layer = bean;
        while (layer instanceof Advised advised) {
            if (advisor(advised) != null) {
                return advised;
            }
            layer = AopProxyUtils.getSingletonTarget(layer);
        }
        return null;
    }

    private static @Nullable Advisor advisor(Advised advised) {
        return Arrays.stream(advised.getAdvisors())
                .filter(ReplicatedMethodAdvisor.class::isInstance)
                .findFirst()
                .orElse(null);
    }

    /** @throws ReplicatedBeanException if a call could stay local, or miss advice that was meant for it */
    void check(Object proxy) {
        Advised layer = layer(proxy);
        Advisor advisor = layer != null ? advisor(layer) : null;
        if (layer == null || advisor == null) {
            throw bean.refused(
                    marked.stream().findFirst().orElse(null),
                    "The bean has no proxy that intercepts its calls, so they would not be replicated. It was created before"
                            + " proxies could be made, most likely because a BeanPostProcessor depends on it, or outside"
                            + " of the application context.",
                    "Do not inject the bean into a BeanPostProcessor; let the processor look it up when it needs it,"
                            + " for example through an ObjectProvider. Declare the bean by its class or a method instead"
                            + " of registering an object.");
        }
        if (Proxies.target(proxy) instanceof SpringProxy) {
            throw bean.refused(
                    null,
                    "The object behind the bean's proxy may change while the application runs, but replicated state needs exactly one object on each member.",
                    "Remove the target source from the bean.");
        }
        refuseAdviceBehind(layer);
        putInnermost(layer, advisor);
    }

    /** What a proxy within ours does would be done on no call: the log acts on the object itself. */
    private void refuseAdviceBehind(Advised layer) {
        Object inner = AopProxyUtils.getSingletonTarget(layer);
        while (inner instanceof Advised advised) {
            for (Advisor each : advised.getAdvisors()) {
                if (!(each instanceof ReplicatedMethodAdvisor)) {
                    throw bean.refused(
                            null,
                            "The bean is made with a proxy of its own, whose advice "
                                    + each.getAdvice().getClass().getName()
                                    + " would be passed over: it stands between the log and the object, and a member calls the object directly when it runs a command.",
                            "Let the bean be the object itself, and declare the advice as an aspect or as a bean of"
                                    + " type Advisor, so that it runs for the caller, before the call is replicated.");
                }
            }
            inner = AopProxyUtils.getSingletonTarget(inner);
        }
    }

    /**
     * Advisors without an order of their own come in any order, but what stands behind ours would never run: the caller's
     * call ends at the log.
     */
    private void putInnermost(Advised layer, Advisor advisor) {
        if (layer.indexOf(advisor) == layer.getAdvisorCount() - 1) {
            return;
        }
        layer.removeAdvisor(advisor);
        layer.addAdvisor(advisor);
    }
}
