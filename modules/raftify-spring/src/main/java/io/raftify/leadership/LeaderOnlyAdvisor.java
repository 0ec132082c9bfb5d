package io.raftify.leadership;

import io.raftify.leadership.work.LeaderWork;
import io.raftify.leadership.work.LeaderWork.Job;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Supplier;
import org.aopalliance.aop.Advice;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.Pointcut;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AbstractPointcutAdvisor;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodParameter;
import org.springframework.util.ClassUtils;
import reactor.core.publisher.Mono;

/** Stands before methods with {@link LeaderOnly}. */
public final class LeaderOnlyAdvisor extends AbstractPointcutAdvisor {

    private static final long serialVersionUID = -7223298296971941448L;

    /** Whether Spring's other advice expects a {@code Mono} from a suspend function. */
    private static final boolean COROUTINES_AS_MONO =
            ClassUtils.isPresent("kotlinx.coroutines.reactor.MonoKt", LeaderOnlyAdvisor.class.getClassLoader());

    private final transient Pointcut methods = new LeaderOnlyPointcut();
    private final transient Advice advice;

    /** @param leadership asked with every call, and not before the first: advice is made before the beans it serves */
    public LeaderOnlyAdvisor(Supplier<Leadership> leadership) {
        this(leadership, true);
    }

    /**
     * Creates an advisor that, unless it is enabled, skips the methods on the leader too.
     *
     * @since 0.1.0
     */
    public LeaderOnlyAdvisor(Supplier<Leadership> leadership, boolean enabled) {
        JobCalls calls = new JobCalls();
        this.advice = (MethodInterceptor) call -> {
            boolean suspending = KotlinDetector.isSuspendingFunction(call.getMethod());
            Class<?> result = suspending
                    ? new MethodParameter(call.getMethod(), -1).getParameterType()
                    : call.getMethod().getReturnType();
            if (result != void.class) {
                throw new IllegalStateException(
                        "@LeaderOnly needs a method that returns nothing, since on other members there is nothing"
                                + " to return: " + call.getMethod());
            }
            Job job =
                    Job.of(AopProxyUtils.ultimateTargetClass(Objects.requireNonNull(call.getThis())), call.getMethod());
            Duration period = calls.sincePrevious(job);
            if (enabled
                    && LeaderWork.checkOutside(() -> leadership.get().token().isPresent()
                            && !leadership.get().isPaused())) {
                try (LeaderWork unused = LeaderWork.beginJob(job, period)) {
                    return call.proceed();
                }
            }
            return suspending && COROUTINES_AS_MONO ? Mono.empty() : null;
        };
    }

    @Override
    public Pointcut getPointcut() {
        return methods;
    }

    @Override
    public Advice getAdvice() {
        return advice;
    }
}
