package io.raftify.replication.advice;

import io.raftify.annotation.Deterministic;
import io.raftify.replication.analysis.Reviews;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.aopalliance.aop.Advice;
import org.springframework.aop.Advisor;
import org.springframework.aop.aspectj.AbstractAspectJAdvice;

/** The kinds of advice, each of which has its own rule inside a command. They are recognized by name, since most are optional. */
enum AdviceKind {
    ASYNC("org.springframework.aop.interceptor.AsyncExecutionInterceptor"),
    LEADER_ONLY("io.raftify.leadership.LeaderOnlyAdvisor"),
    TRANSACTION("org.springframework.transaction.interceptor.TransactionInterceptor"),
    LIMIT(
            "org.springframework.resilience.annotation.ConcurrencyLimit",
            "org.springframework.aop.interceptor.ConcurrencyThrottleInterceptor"),
    RETRY("org.springframework.resilience."),
    CACHE("org.springframework.cache.interceptor.CacheInterceptor"),
    VALIDATION("org.springframework.validation.beanvalidation.MethodValidationInterceptor"),
    SECURITY("org.springframework.security."),
    HARMLESS(
            "io.raftify.replication.scan.ReplicatedMethodAdvisor",
            "io.micrometer.",
            "org.springframework.aop.interceptor.ExposeInvocationInterceptor",
            "org.springframework.dao.support.PersistenceExceptionTranslationInterceptor"),
    UNKNOWN;

    private final Pattern names;

    AdviceKind(String... prefixes) {
        this.names = Pattern.compile(Stream.of(prefixes).map(Pattern::quote).collect(Collectors.joining("|")));
    }

    static AdviceKind of(Advisor advisor) {
        List<String> classes = Stream.<Class<?>>concat(
                        Stream.of(advisor.getClass()),
                        Stream.<Class<?>>iterate(classOf(advisor), Objects::nonNull, Class::getSuperclass))
                .map(Class::getName)
                .toList();
        AdviceKind kind = Stream.of(values())
                .filter(each -> classes.stream()
                        .anyMatch(name -> each.names.matcher(name).lookingAt()))
                .findFirst()
                .orElseThrow();
        return kind == UNKNOWN && isReviewed(advisor.getAdvice()) ? HARMLESS : kind;
    }

    /** The class that has the code of the advice. */
    static Class<?> classOf(Advisor advisor) {
        Advice advice = advisor.getAdvice();
        return advice instanceof AbstractAspectJAdvice aspect
                ? aspect.getAspectJAdviceMethod().getDeclaringClass()
                : advice.getClass();
    }

    private static boolean isReviewed(Advice advice) {
        Stream<Method> methods = advice instanceof AbstractAspectJAdvice aspect
                ? Stream.of(aspect.getAspectJAdviceMethod())
                : Stream.of(advice.getClass().getMethods());
        return methods.anyMatch(method -> Reviews.cover(method, Deterministic.Kind.ADVICE)
                || Reviews.cover(method.getDeclaringClass(), Deterministic.Kind.ADVICE));
    }
}
