package io.raftify.leadership;

import java.util.function.Supplier;
import org.aopalliance.aop.Advice;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.Pointcut;
import org.springframework.aop.support.AbstractPointcutAdvisor;

/** Stands before methods with {@link LeaderOnly}. */
public final class LeaderOnlyAdvisor extends AbstractPointcutAdvisor {

    private final transient Pointcut methods = new LeaderOnlyPointcut();
    private final transient Advice advice;

    /** @param leadership asked with every call, and not before the first: advice is made before the beans it serves */
    public LeaderOnlyAdvisor(Supplier<Leadership> leadership) {
        this.advice = (MethodInterceptor) call -> {
            if (call.getMethod().getReturnType() != void.class) {
                throw new IllegalStateException(
                        "@LeaderOnly needs a method that returns nothing, since on other members there is nothing"
                                + " to return: " + call.getMethod());
            }
            return leadership.get().token().isPresent() ? call.proceed() : null;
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
