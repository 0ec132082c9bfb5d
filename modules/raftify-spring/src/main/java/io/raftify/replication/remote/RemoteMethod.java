package io.raftify.replication.remote;

import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.call.CallProgress;
import io.raftify.replication.kotlin.SuspendFunctions;
import io.raftify.replication.model.Freshness;
import io.raftify.replication.model.ReactiveResult;
import io.raftify.replication.model.ResultForm;
import io.raftify.replication.scan.ReplicatedMethodAdvisor;
import io.raftify.replication.support.CallScope;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;
import org.springframework.aop.support.AopUtils;
import org.springframework.util.ReflectionUtils;

/** A command or query that remote clients call, always through the proxy of its bean. Thread-safe. */
public final class RemoteMethod {

    private final ReplicatedMethod signature;
    private final @Nullable Freshness query;
    private final Object bean;
    private final Method callable;
    private final ResultForm form;

    /** The number of advisors that the proxy had when none was found to block; otherwise -1. */
    private final int nonBlockingAdvisors;

    RemoteMethod(ReplicatedMethod signature, @Nullable Freshness query, Object bean) {
        this.signature = signature;
        this.query = query;
        this.bean = bean;
        this.callable = AopUtils.selectInvocableMethod(signature.method(), bean.getClass());
        this.form = ResultForm.of(signature.method(), signature.beanClass());
        ReflectionUtils.makeAccessible(callable);
        Advisor[] advisors = bean instanceof Advised proxy ? proxy.getAdvisors() : new Advisor[0];
        Object target = AopProxyUtils.getSingletonTarget(bean);
        boolean blocking = target == null
                || AopUtils.isAopProxy(target)
                || (query != null && query.snapshotTimeout() != null)
                || Arrays.stream(advisors).anyMatch(this::isOtherAdvice);
        this.nonBlockingAdvisors = blocking ? -1 : advisors.length;
    }

    private boolean isOtherAdvice(Advisor advisor) {
        if (advisor instanceof ReplicatedMethodAdvisor || advisor.getAdvice() instanceof ExposeInvocationInterceptor) {
            return false;
        }
        Class<?> type = signature.beanClass();
        return !(advisor instanceof PointcutAdvisor selective)
                || (selective.getPointcut().getClassFilter().matches(type)
                        && (selective.getPointcut().getMethodMatcher().matches(signature.method(), type)
                                || selective.getPointcut().getMethodMatcher().matches(callable, type)));
    }

    public ReplicatedMethod signature() {
        return signature;
    }

    boolean isQuery() {
        return query != null;
    }

    /** Whether a call needs a thread of its own: other advice waits for its result, or it reads a snapshot. */
    boolean isBlocking() {
        return nonBlockingAdvisors < 0 || ((Advised) bean).getAdvisorCount() != nonBlockingAdvisors;
    }

    /**
     * Calls the method and waits for its value, also if that comes in a future.
     *
     * @param arguments one for each parameter
     * @param key the idempotency key; empty for none
     */
    public @Nullable Object call(@Nullable Object[] arguments, String key) throws Exception {
        return CallScope.<@Nullable Object>withKey(key.isEmpty() ? null : key, () -> invoke(arguments));
    }

    private @Nullable Object invoke(@Nullable Object[] arguments) throws Exception {
        try {
            boolean suspending = form.suspending() != null;
            Object value = suspending
                    ? SuspendFunctions.callBlocking(callable, bean, arguments)
                    : callable.invoke(bean, arguments);
            CallProgress.markStarted(); // Asynchronous advice may proceed on another thread.
            ReactiveResult reactive = form.reactive();
            if (reactive != null && value != null && !suspending) {
                value = reactive.toFuture(value);
            }
            return value instanceof CompletionStage<?> future
                    ? future.toCompletableFuture().get()
                    : value;
        } catch (InvocationTargetException | ExecutionException thrown) {
            ReflectionUtils.rethrowException(thrown.getCause());
            throw thrown;
        }
    }

    @Override
    public String toString() {
        return query != null ? "query '" + signature.command() + "'" : signature.toString();
    }
}
