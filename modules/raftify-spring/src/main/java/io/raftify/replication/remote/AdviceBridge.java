package io.raftify.replication.remote;

import io.raftify.replication.call.CallProgress;
import io.raftify.replication.scan.ReplicatedMethodAdvisor;
import io.raftify.replication.support.CallScope;
import io.raftify.replication.support.SessionPosition;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.concurrent.Callable;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.ProxyFactory;

/**
 * Carries the state of a remote call to the thread on which advice proceeds. The state travels in the invocation, through a copy of the
 * bean's proxy that has this interceptor around each advisor.
 */
final class AdviceBridge implements MethodInterceptor {

    private static final String ATTRIBUTE = AdviceBridge.class.getName();

    private record State(
            @Nullable CallScope scope,
            @Nullable CallProgress progress,
            @Nullable SessionPosition position) {}

    private AdviceBridge() {}

    /** Returns a proxy with the same advice and target. */
    static Object around(Object bean) {
        if (!(bean instanceof Advised proxy)) {
            return bean;
        }
        ProxyFactory copy = new ProxyFactory();
        copy.setTargetSource(proxy.getTargetSource());
        if (AopProxyUtils.getSingletonTarget(bean) instanceof Advised inner) {
            copy.setTarget(around(inner));
        }
        copy.setInterfaces(proxy.getProxiedInterfaces());
        copy.setProxyTargetClass(proxy.isProxyTargetClass());
        copy.setExposeProxy(proxy.isExposeProxy());
        copy.setPreFiltered(proxy.isPreFiltered());

        boolean innermost = false;
        for (Advisor advisor : proxy.getAdvisors()) {
            copy.addAdvice(new AdviceBridge());
            copy.addAdvisor(advisor);
            innermost |= advisor instanceof ReplicatedMethodAdvisor;
        }
        if (!innermost) {
            copy.addAdvice(new AdviceBridge());
        }
        return copy.getProxy(bean.getClass().getClassLoader());
    }

    @Override
    public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        ProxyMethodInvocation call = (ProxyMethodInvocation) invocation;
        if (!(call.getUserAttribute(ATTRIBUTE) instanceof State state)) {
            call.setUserAttribute(
                    ATTRIBUTE, new State(CallScope.current(), CallProgress.current(), SessionPosition.current()));
            return call.proceed();
        }

        CallProgress progress = state.progress();
        SessionPosition position = state.position();
        Callable<@Nullable Object> scoped =
                () -> CallScope.<@Nullable Object>within(state.scope(), () -> proceed(call));
        Callable<@Nullable Object> positioned =
                position == null || SessionPosition.current() != null ? scoped : position.wrap(scoped);
        return progress == null ? positioned.call() : progress.resume(positioned);
    }

    private static @Nullable Object proceed(MethodInvocation call) throws Exception {
        try {
            return call.proceed();
        } catch (Exception | Error usual) {
            throw usual;
        } catch (Throwable other) {
            throw new UndeclaredThrowableException(other);
        }
    }
}
