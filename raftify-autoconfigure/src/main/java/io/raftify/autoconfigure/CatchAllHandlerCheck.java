package io.raftify.autoconfigure;

import io.raftify.node.RaftException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.OrderUtils;
import org.springframework.stereotype.Controller;
import org.springframework.util.ClassUtils;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.method.ControllerAdviceBean;

/**
 * Logs the application's exception handlers that hide those of {@link CallProblems}. That advice must not come first instead. Spring also
 * matches causes, so it would answer "nothing was changed" for an exception of the application that merely wraps a refusal.
 */
final class CatchAllHandlerCheck implements SmartInitializingSingleton {

    private static final Logger log = LoggerFactory.getLogger(CatchAllHandlerCheck.class);

    /** One of the exception types that a method handles. */
    private record Handler(Method method, Class<?> exception) {}

    /** @param appliesToAll whether it advises every controller */
    private record Advice(Class<?> type, int order, boolean appliesToAll) {}

    private final ConfigurableListableBeanFactory beans;

    CatchAllHandlerCheck(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /** Spring asks the controller first, and then each advice in its order. */
    @Override
    public void afterSingletonsInstantiated() {
        List<String> names = Stream.of(
                        BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, Object.class, true, false))
                .filter(name -> !ScopedProxyUtils.isScopedTarget(name))
                .toList();
        for (String name : names) {
            Class<?> type = beans.getType(name, false);
            if (type != null
                    && beans.findAnnotationOnBean(name, Controller.class, false) != null
                    && !handlesRaftExceptions(type)) {
                reportCatchAll(type);
            }
        }
        for (Advice advice : adviceInOrder(names)) {
            if (!handlesRaftExceptions(advice.type())) {
                reportCatchAll(advice.type());
            } else if (advice.appliesToAll()) {
                // The later ones hide nothing.
                return;
            }
        }
    }

    /** {@code ControllerAdviceBean.findAnnotatedBeans} would create lazy beans, because it asks each instance for its order. */
    private List<Advice> adviceInOrder(List<String> names) {
        List<Advice> found = new ArrayList<>();
        for (String name : names) {
            Class<?> type = beans.getType(name, false);
            ControllerAdvice annotation = beans.findAnnotationOnBean(name, ControllerAdvice.class, false);
            if (type != null && annotation != null) {
                ControllerAdviceBean advice = new ControllerAdviceBean(name, beans, annotation);
                int order = beans.containsSingleton(name)
                        ? advice.getOrder()
                        : OrderUtils.getOrder(type, Ordered.LOWEST_PRECEDENCE);
                found.add(new Advice(type, order, advice.isApplicableToBeanType(Object.class)));
            }
        }
        found.sort(Comparator.comparingInt(Advice::order));
        return found;
    }

    private static boolean handlesRaftExceptions(Class<?> type) {
        return handlers(type).anyMatch(handler -> RaftException.class.isAssignableFrom(handler.exception()));
    }

    private static void reportCatchAll(Class<?> type) {
        handlers(type)
                .filter(handler -> handler.exception().isAssignableFrom(RaftException.class))
                .findFirst()
                .ifPresent(handler -> log.warn(
                        """
                        The @ExceptionHandler {}.{} handles every {}, so it hides raftify's responses: 503 with Retry-After for a \
                        refused call, and 504 for an unknown outcome. HTTP clients then cannot tell whether to retry. To restore \
                        these responses, add this method to the same class:
                            @ExceptionHandler
                            ResponseEntity<ProblemDetail> raftify(RaftException failure) {
                                return RaftResponses.of(failure);
                            }""",
                        ClassUtils.getUserClass(type).getName(),
                        handler.method().getName(),
                        handler.exception().getSimpleName()));
    }

    private static Stream<Handler> handlers(Class<?> type) {
        MethodIntrospector.MetadataLookup<ExceptionHandler> annotation =
                method -> AnnotatedElementUtils.findMergedAnnotation(method, ExceptionHandler.class);
        return MethodIntrospector.selectMethods(ClassUtils.getUserClass(type), annotation).entrySet().stream()
                .flatMap(found -> exceptions(found.getKey(), found.getValue()).stream()
                        .map(exception -> new Handler(found.getKey(), exception)));
    }

    /** If the annotation names no exception, the parameters do. */
    private static List<Class<?>> exceptions(Method method, ExceptionHandler annotation) {
        Class<?>[] types = annotation.exception().length > 0 ? annotation.exception() : method.getParameterTypes();
        return Stream.of(types).filter(Throwable.class::isAssignableFrom).toList();
    }
}
