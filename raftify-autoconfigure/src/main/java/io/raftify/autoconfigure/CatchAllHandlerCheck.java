package io.raftify.autoconfigure;

import io.raftify.check.AdvisoryCheck;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.RaftException;
import io.raftify.node.ReadUnavailableException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.OrderUtils;
import org.springframework.stereotype.Controller;
import org.springframework.util.ClassUtils;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.method.HandlerTypePredicate;

/**
 * Logs the application's exception handlers that hide those of {@link CallProblems}. That advice must not come first instead. Spring also
 * matches causes, so it would answer "nothing was changed" for an exception of the application that merely wraps a refusal.
 *
 * <p>This check creates no bean. It therefore avoids {@code ControllerAdviceBean}, which creates a lazy advice or its {@code FactoryBean}.
 */
final class CatchAllHandlerCheck implements SmartInitializingSingleton {

    private static final Logger log = LoggerFactory.getLogger(CatchAllHandlerCheck.class);

    /** The exceptions that {@link CallProblems} handles. Spring chooses a handler for each by itself. */
    private enum Failure {
        REFUSAL(ProposalRejectedException.class, "503 with Retry-After for a refused call"),
        UNAVAILABLE_READ(ReadUnavailableException.class, "503 with Retry-After for an unavailable read"),
        UNKNOWN_OUTCOME(OutcomeUnknownException.class, "504 for an unknown outcome");

        final Class<?> type;
        final String response;

        Failure(Class<?> type, String response) {
            this.type = type;
            this.response = response;
        }
    }

    /** One of the exception types that a method of a bean's class handles. */
    private record Handler(Class<?> beanType, Method method, Class<?> exception) {

        boolean isCatchAll() {
            return !RaftException.class.isAssignableFrom(exception);
        }
    }

    /** @param appliesToAll whether it advises every controller */
    private record Advice(List<Handler> handlers, int order, boolean appliesToAll) {}

    private final ConfigurableListableBeanFactory beans;

    CatchAllHandlerCheck(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public void afterSingletonsInstantiated() {
        AdvisoryCheck.run("the exception handlers", this::check);
    }

    /** Spring asks the controller first, and then each advice in its order. */
    private void check() {
        Set<Failure> open = EnumSet.allOf(Failure.class);
        List<Advice> advice = new ArrayList<>();
        ownersByBeanName()
                .forEach((name, owner) -> AdvisoryCheck.run("the exception handlers of the bean '" + name + "'", () -> {
                    Class<?> type = owner.getType(name, false);
                    if (type == null) {
                        return;
                    }
                    if (owner.findAnnotationOnBean(name, Controller.class, false) != null) {
                        reportCatchAll(handlers(type), open);
                    }
                    ControllerAdvice annotation = owner.findAnnotationOnBean(name, ControllerAdvice.class, false);
                    if (annotation != null) {
                        advice.add(new Advice(handlers(type), order(owner, name, type), appliesToAll(annotation)));
                    }
                }));
        advice.sort(Comparator.comparingInt(Advice::order));
        for (Advice each : advice) {
            reportCatchAll(each.handlers(), open);
            if (each.appliesToAll()) {
                // A later advice cannot hide the response to a failure that this one handles on purpose.
                open.removeIf(failure -> isHandledOnPurpose(each.handlers(), failure));
            }
        }
    }

    /** A child factory that is asked for the type of its parent's bean lets the parent create a {@code FactoryBean}. */
    private Map<String, ConfigurableListableBeanFactory> ownersByBeanName() {
        Map<String, ConfigurableListableBeanFactory> owners = new LinkedHashMap<>();
        Set<String> seen = new HashSet<>();
        BeanFactory next = beans;
        while (next instanceof ConfigurableListableBeanFactory factory) {
            for (String name : factory.getBeanNamesForType(Object.class, true, false)) {
                if (!ScopedProxyUtils.isScopedTarget(name) && seen.add(BeanFactoryUtils.transformedBeanName(name))) {
                    owners.put(name, factory);
                }
            }
            next = factory.getParentBeanFactory();
        }
        return owners;
    }

    /** An advice that does not exist yet cannot be asked, so only its annotations count. */
    private static int order(ConfigurableListableBeanFactory owner, String name, Class<?> type) {
        if (owner.getSingleton(name) instanceof Ordered ordered && !(ordered instanceof FactoryBean<?>)) {
            return ordered.getOrder();
        }
        if (owner.containsBeanDefinition(name)
                && owner.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition) {
            Method factoryMethod = definition.getResolvedFactoryMethod();
            Integer order = factoryMethod == null ? null : OrderUtils.getOrder(factoryMethod);
            if (order != null) {
                return order;
            }
        }
        return OrderUtils.getOrder(ClassUtils.getUserClass(type), Ordered.LOWEST_PRECEDENCE);
    }

    private static boolean appliesToAll(ControllerAdvice advice) {
        return HandlerTypePredicate.builder()
                .basePackage(advice.basePackages())
                .basePackageClass(advice.basePackageClasses())
                .assignableType(advice.assignableTypes())
                .annotation(advice.annotations())
                .build()
                .test(Object.class);
    }

    private static boolean isHandledOnPurpose(List<Handler> handlers, Failure failure) {
        Handler chosen = chosen(handlers, failure);
        return chosen != null && !chosen.isCatchAll();
    }

    /** Within a class, Spring chooses the handler of the nearest superclass. */
    private static @Nullable Handler chosen(List<Handler> handlers, Failure failure) {
        Handler nearest = null;
        for (Handler handler : handlers) {
            if (handler.exception().isAssignableFrom(failure.type)
                    && (nearest == null || nearest.exception().isAssignableFrom(handler.exception()))) {
                nearest = handler;
            }
        }
        return nearest;
    }

    private static void reportCatchAll(List<Handler> handlers, Set<Failure> failures) {
        Map<Handler, List<String>> hidden = new LinkedHashMap<>();
        for (Failure failure : failures) {
            Handler chosen = chosen(handlers, failure);
            if (chosen != null && chosen.isCatchAll()) {
                hidden.computeIfAbsent(chosen, unused -> new ArrayList<>()).add(failure.response);
            }
        }
        hidden.forEach((handler, responses) -> log.warn(
                """
                The @ExceptionHandler {}.{} handles every {}, so it hides raftify's responses: {}. HTTP clients then cannot \
                tell whether to retry. To restore these responses, add this method to the same class:
                    @ExceptionHandler
                    ResponseEntity<ProblemDetail> raftify(RaftException failure) {
                        return RaftResponses.of(failure);
                    }""",
                handler.beanType().getName(),
                handler.method().getName(),
                handler.exception().getSimpleName(),
                String.join(", ", responses)));
    }

    private static List<Handler> handlers(Class<?> type) {
        Class<?> beanType = ClassUtils.getUserClass(type);
        MethodIntrospector.MetadataLookup<ExceptionHandler> annotation =
                method -> AnnotatedElementUtils.findMergedAnnotation(method, ExceptionHandler.class);
        return MethodIntrospector.selectMethods(beanType, annotation).entrySet().stream()
                .flatMap(found -> exceptions(found.getKey(), found.getValue()).stream()
                        .map(exception -> new Handler(beanType, found.getKey(), exception)))
                .toList();
    }

    /** If the annotation names no exception, the parameters do. */
    private static List<Class<?>> exceptions(Method method, ExceptionHandler annotation) {
        Class<?>[] types = annotation.exception().length > 0 ? annotation.exception() : method.getParameterTypes();
        return Stream.of(types).filter(Throwable.class::isAssignableFrom).toList();
    }
}
