package io.raftify.replication.scan;

import io.raftify.replication.support.Declarations;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.core.annotation.MergedAnnotations;

/**
 * Refuses commands and queries that the container calls itself, on the object and past its proxy, when it makes the bean or
 * destroys it: those calls would stay local.
 */
final class LifecycleCheck {

    /** By name, since their artifact need not be on the class path. */
    private static final List<String> ANNOTATIONS =
            List.of("jakarta.annotation.PostConstruct", "jakarta.annotation.PreDestroy");

    /** What a {@code @Bean} method's object is closed by unless it says otherwise. */
    private static final List<String> INFERRED = List.of("close", "shutdown");

    private LifecycleCheck() {}

    /** The first of the marked methods that the container calls; null if there is none. */
    static @Nullable Method calledByTheContainer(
            Collection<Method> marked,
            String definition,
            Class<?> beanClass,
            ConfigurableListableBeanFactory beanFactory) {
        List<String> called = new ArrayList<>();
        if (InitializingBean.class.isAssignableFrom(beanClass)) {
            called.add("afterPropertiesSet");
        }
        if (DisposableBean.class.isAssignableFrom(beanClass)) {
            called.add("destroy");
        }
        if (AutoCloseable.class.isAssignableFrom(beanClass)) {
            called.add("close");
        }
        if (beanFactory.containsBeanDefinition(definition)
                && beanFactory.getMergedBeanDefinition(definition) instanceof AbstractBeanDefinition declared) {
            called.addAll(names(declared.getInitMethodNames()));
            called.addAll(names(declared.getDestroyMethodNames()));
            if (called.contains(AbstractBeanDefinition.INFER_METHOD)) {
                called.addAll(INFERRED);
            }
        }
        return marked.stream()
                .filter(method -> method.getParameterCount() == 0)
                .filter(method -> called.contains(method.getName()) || isAnnotated(method, beanClass))
                .findFirst()
                .orElse(null);
    }

    private static List<String> names(String @Nullable [] declared) {
        return declared == null ? List.of() : List.of(declared);
    }

    private static boolean isAnnotated(Method method, Class<?> beanClass) {
        return Declarations.of(method, beanClass).stream()
                .map(MergedAnnotations::from)
                .anyMatch(annotations -> ANNOTATIONS.stream().anyMatch(annotations::isPresent));
    }
}
