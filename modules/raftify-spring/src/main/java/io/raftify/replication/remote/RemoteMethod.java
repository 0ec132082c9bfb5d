package io.raftify.replication.remote;

import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.advice.CommandAwareAdvisor;
import io.raftify.replication.call.CallProgress;
import io.raftify.replication.coroutines.SuspendFunctions;
import io.raftify.replication.model.Freshness;
import io.raftify.replication.model.ReactiveResult;
import io.raftify.replication.model.ResultForm;
import io.raftify.replication.scan.ReplicatedMethodAdvisor;
import io.raftify.replication.support.CallScope;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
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

    private final AtomicInteger running = new AtomicInteger();
    private volatile @Nullable Route route;

    /**
     * How to call the method while its proxy has so many advisors.
     *
     * @param transparent whether all advice is {@linkplain CommandAwareAdvisor#isTransparent transparent}
     */
    private record Route(int advisors, boolean blocking, boolean transparent, Object proxy, Method method) {}

    RemoteMethod(ReplicatedMethod signature, @Nullable Freshness query, Object bean) {
        this.signature = signature;
        this.query = query;
        this.bean = bean;
        this.callable = AopUtils.selectInvocableMethod(signature.method(), bean.getClass());
        this.form = ResultForm.of(signature.method(), signature.beanClass());
    }

    private Route route() {
        int count = bean instanceof Advised proxy ? proxy.getAdvisorCount() : 0;
        Route known = route;
        if (known != null && known.advisors() == count) {
            return known;
        }

        Object target = AopProxyUtils.getSingletonTarget(bean);
        boolean single = target != null && !AopUtils.isAopProxy(target);
        List<Advisor> others = single
                ? Arrays.stream(((Advised) bean).getAdvisors())
                        .filter(this::isOtherAdvice)
                        .toList()
                : List.of();
        // Reactive advice proceeds only at the subscription, on any thread.
        boolean transparent = single
                && (others.isEmpty() || form.reactive() == null)
                && others.stream().allMatch(CommandAwareAdvisor::isTransparent);
        Object proxy = transparent ? bean : AdviceBridge.around(bean);
        Method method = AopUtils.selectInvocableMethod(signature.method(), proxy.getClass());
        ReflectionUtils.makeAccessible(method);
        known = new Route(
                count,
                !single || !others.isEmpty() || (query != null && query.snapshotTimeout() != null),
                transparent,
                proxy,
                method);
        route = known;
        return known;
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
        return route().blocking();
    }

    /** Other advice may proceed twice, or after the client has its answer, when the session rejects the command. */
    boolean allowsSession() {
        return route().transparent();
    }

    boolean isRunning() {
        return running.get() > 0;
    }

    /**
     * Calls the method and waits for its value, also if that comes in a future.
     *
     * @param arguments one for each parameter
     * @param scope null for a call without a key
     */
    public @Nullable Object call(@Nullable Object[] arguments, @Nullable CallScope scope) throws Exception {
        CallProgress progress = CallProgress.current();
        if (progress != null && isQuery()) {
            progress.countRunningIn(running);
        }
        return CallScope.<@Nullable Object>within(scope, () -> invoke(route(), arguments));
    }

    private @Nullable Object invoke(Route via, @Nullable Object[] arguments) throws Exception {
        try {
            boolean suspending = form.suspending() != null;
            Object value = suspending
                    ? SuspendFunctions.callBlocking(via.method(), via.proxy(), arguments)
                    : via.method().invoke(via.proxy(), arguments);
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
