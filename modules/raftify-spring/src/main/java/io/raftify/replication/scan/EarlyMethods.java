package io.raftify.replication.scan;

import io.raftify.replication.bytecode.Escapes;
import io.raftify.replication.types.ClassModel;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.beans.factory.aot.BeanInstanceSupplier;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.util.ReflectionUtils;

/** The methods that may have used a replicated bean by the time that Spring has instantiated it, besides its constructors. */
@NullMarked
final class EarlyMethods {

    private EarlyMethods() {}

    static List<Method> of(Class<?> type, String name, ConfigurableListableBeanFactory beanFactory) {
        if (!beanFactory.containsBeanDefinition(name)
                || !(beanFactory.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition)) {
            return callable(type);
        }
        Supplier<?> supplier = definition.getInstanceSupplier();
        Method factory = definition.getResolvedFactoryMethod();
        if (supplier != null && !(supplier instanceof BeanInstanceSupplier)) {
            return callable(type);
        } else if (factory == null) {
            return definition.getFactoryMethodName() == null ? List.of() : callable(type);
        }
        return Escapes.constructs(factory, type)
                ? List.of(factory)
                : Stream.concat(Stream.of(factory), callable(type).stream()).toList();
    }

    /** Unknown code has created the bean. Its commands and queries cannot be called before the start. */
    private static List<Method> callable(Class<?> type) {
        Set<Method> replicated = Set.copyOf(BeanScan.marked(type));
        return Stream.of(ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS))
                .filter(method -> !Modifier.isPrivate(method.getModifiers()) && !replicated.contains(method))
                .filter(method -> !ClassModel.isJdk(method.getDeclaringClass()))
                .toList();
    }
}
