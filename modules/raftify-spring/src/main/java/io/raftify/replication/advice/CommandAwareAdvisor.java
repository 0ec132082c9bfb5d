package io.raftify.replication.advice;

import java.util.function.BooleanSupplier;
import org.aopalliance.aop.Advice;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.Advisor;
import org.springframework.aop.Pointcut;
import org.springframework.aop.PointcutAdvisor;

/** Takes the place of an advisor in one proxy, and runs one advice while a command is applied, and another for any other call. */
public final class CommandAwareAdvisor implements PointcutAdvisor {

    private final PointcutAdvisor original;
    private final MethodInterceptor advice;

    CommandAwareAdvisor(
            PointcutAdvisor original, BooleanSupplier inCommand, MethodInterceptor inside, MethodInterceptor outside) {
        this.original = original;
        this.advice = call -> (inCommand.getAsBoolean() ? inside : outside).invoke(call);
    }

    /** Whether the advice is known to proceed at most once, before it returns, and to let every exception pass. */
    public static boolean isTransparent(Advisor installed) {
        Advisor advisor = unwrap(installed);
        return switch (AdviceKind.of(advisor)) {
            case SECURITY, VALIDATION, TRANSACTION -> true;
            default -> AdviceKind.classOf(advisor).getName().startsWith("io.micrometer.");
        };
    }

    /** The advisor as the application declared it. */
    public static Advisor unwrap(Advisor advisor) {
        return advisor instanceof CommandAwareAdvisor replaced ? replaced.original : advisor;
    }

    @Override
    public Pointcut getPointcut() {
        return original.getPointcut();
    }

    @Override
    public Advice getAdvice() {
        return advice;
    }
}
