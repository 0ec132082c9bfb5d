package io.raftify.autoconfigure;

import io.raftify.check.AdvisoryCheck;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.RaftException;
import io.raftify.node.ReadUnavailableException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
import org.springframework.core.ExceptionDepthComparator;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.OrderUtils;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Controller;
import org.springframework.util.ClassUtils;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.method.HandlerTypePredicate;
import org.springframework.web.method.annotation.ExceptionHandlerMappingInfo;
import org.springframework.web.method.annotation.ExceptionHandlerMethodResolver;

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

        final Class<? extends Throwable> type;
        final String response;

        Failure(Class<? extends Throwable> type, String response) {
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

    private record Handlers(Class<?> beanType, ExceptionHandlerMethodResolver resolver) {

        Handlers(Class<?> type) {
            this(ClassUtils.getUserClass(type), new ExceptionHandlerMethodResolver(ClassUtils.getUserClass(type)));
        }

        @Nullable Handler chosenFor(Failure failure) {
            ExceptionHandlerMappingInfo mapping =
                    resolver.resolveExceptionMappingByExceptionType(failure.type, MediaType.ALL);
            if (mapping == null) {
                return null;
            }
            Class<?> nearest = Collections.min(mapping.getExceptionTypes(), new ExceptionDepthComparator(failure.type));
            return new Handler(beanType, mapping.getHandlerMethod(), nearest);
        }
    }

    /** @param appliesToAll whether it advises every controller */
    private record Advice(Handlers handlers, int order, boolean appliesToAll) {}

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
                        reportCatchAll(new Handlers(type), open);
                    }
                    ControllerAdvice annotation = owner.findAnnotationOnBean(name, ControllerAdvice.class, false);
                    if (annotation != null) {
                        advice.add(new Advice(new Handlers(type), order(owner, name, type), appliesToAll(annotation)));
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

    private static boolean isHandledOnPurpose(Handlers handlers, Failure failure) {
        Handler chosen = handlers.chosenFor(failure);
        return chosen != null && !chosen.isCatchAll();
    }

    private static void reportCatchAll(Handlers handlers, Set<Failure> failures) {
        Map<Handler, List<String>> hidden = new LinkedHashMap<>();
        for (Failure failure : failures) {
            Handler chosen = handlers.chosenFor(failure);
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
}
