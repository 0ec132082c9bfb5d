package io.raftify.leadership;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ClassFilter;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.core.KotlinDetector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ConcurrentReferenceHashMap;

/** Matches the methods that have {@link LeaderOnly} on any of their declarations, directly or as a meta-annotation. */
final class LeaderOnlyPointcut extends StaticMethodMatcherPointcut {

    private final Map<Class<?>, Set<Method>> cache = new ConcurrentReferenceHashMap<>();

    @Override
    public ClassFilter getClassFilter() {
        return type -> !implementations(type).isEmpty();
    }

    @Override
    public boolean matches(Method method, Class<?> type) {
        Method own = AopUtils.getMostSpecificMethod(method, type);
        Set<Method> guarded = implementations(type);
        return guarded.contains(own)
                || (KotlinDetector.isSuspendingFunction(own)
                        && guarded.stream().anyMatch(each -> isBridgePair(own, each)));
    }

    /** Spring does not resolve the bridge of a generic suspend function. */
    private static boolean isBridgePair(Method one, Method other) {
        return one.isBridge() != other.isBridge()
                && one.getDeclaringClass() == other.getDeclaringClass()
                && one.getName().equals(other.getName())
                && one.getParameterCount() == other.getParameterCount();
    }

    /**
     * Starts from the declarations, because a search from the implementation misses an interface that only a subclass implements.
     */
    private Set<Method> implementations(Class<?> type) {
        return cache.computeIfAbsent(
                type,
                unused -> hierarchy(type)
                        .flatMap(each -> Stream.of(each.getDeclaredMethods()))
                        // Kotlin copies the annotations of a suspend function to the static method that holds its body.
                        .filter(method -> !(method.isSynthetic() && Modifier.isStatic(method.getModifiers())))
                        .filter(method -> AnnotatedElementUtils.isAnnotated(method, LeaderOnly.class))
                        .map(method -> AopUtils.getMostSpecificMethod(method, type))
                        .collect(Collectors.toUnmodifiableSet()));
    }

    private static Stream<Class<?>> hierarchy(@Nullable Class<?> type) {
        if (type == null || !AnnotationUtils.isCandidateClass(type, LeaderOnly.class)) {
            return Stream.empty();
        }
        return Stream.concat(
                        Stream.concat(Stream.of(type), hierarchy(type.getSuperclass())),
                        Stream.of(type.getInterfaces()).flatMap(LeaderOnlyPointcut::hierarchy))
                .distinct();
    }
}
