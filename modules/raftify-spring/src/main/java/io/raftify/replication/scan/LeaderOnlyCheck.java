package io.raftify.replication.scan;

import io.raftify.replication.support.Proxies;
import java.lang.reflect.Modifier;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import org.springframework.aop.Pointcut;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.util.ClassUtils;
import org.springframework.util.ConcurrentReferenceHashMap;

/** Rejects at startup each bean whose {@code @LeaderOnly} methods could run on any member. Public for the auto-configuration only. */
public final class LeaderOnlyCheck
        implements BeanPostProcessor, SmartInitializingSingleton, ApplicationListener<ContextRefreshedEvent> {

    private record Key(String name, Class<?> type) {}

    private final ConfigurableListableBeanFactory beanFactory;
    private final Pointcut pointcut;
    private final Map<Key, LeaderOnlyBean> checked = new ConcurrentReferenceHashMap<>();

    /** The warning for each bean that could not be checked. */
    private final Map<String, String> skipped = new ConcurrentSkipListMap<>();

    public LeaderOnlyCheck(ConfigurableListableBeanFactory beanFactory, Pointcut pointcut) {
        this.beanFactory = beanFactory;
        this.pointcut = pointcut;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        checkInstance(beanFactory, name, bean);
        return bean;
    }

    /** A mock is returned without its proxies: stubbing must reach it on any member. */
    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        Object target = Proxies.target(bean);
        if (hasLeaderOnlyMethods(ClassUtils.getUserClass(target)) && Mocks.isMock(target)) {
            return target;
        }
        checkInstance(beanFactory, name, bean).ifPresent(found -> found.checkPostProcessed(bean));
        return bean;
    }

    /** Covers the beans that were not post-processed here: lazy, created early, registered as objects, or in a parent context. */
    @Override
    public void afterSingletonsInstantiated() {
        beanFactory
                .getBean(ResolvedNode.class)
                .ifPresent(node -> node.addWarning(
                        "checkSkipped", () -> skipped.isEmpty() ? null : String.join(" ", skipped.values())));
        Object next = beanFactory;
        while (next instanceof ConfigurableListableBeanFactory factory) {
            checkAll(factory);
            next = factory.getParentBeanFactory();
        }
    }

    /** Covers child contexts. */
    @Override
    @SuppressWarnings("ReferenceEquality")
    public void onApplicationEvent(ContextRefreshedEvent event) {
        if (event.getApplicationContext() instanceof ConfigurableApplicationContext context
                && context.getBeanFactory() != beanFactory) {
            checkAll(context.getBeanFactory());
        }
    }

    private void checkAll(ConfigurableListableBeanFactory factory) {
        for (String name : factory.getBeanNamesForType(Object.class, true, false)) {
            Object singleton = factory.getSingleton(name);
            if (singleton != null) {
                checkInstance(factory, name, singleton).ifPresent(found -> found.checkProxy(singleton));
            } else {
                Class<?> type = factory.getType(name, false);
                if (type != null && !Modifier.isAbstract(type.getModifiers())) {
                    checkType(factory, name, type);
                }
            }
        }
    }

    private Optional<LeaderOnlyBean> checkInstance(ConfigurableListableBeanFactory factory, String name, Object bean) {
        Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
        // The target of a scoped proxy is a bean of its own.
        if (!hasLeaderOnlyMethods(type) || bean instanceof ScopedObject || Mocks.isMock(bean)) {
            return Optional.empty();
        }
        return checkType(factory, name, type);
    }

    private Optional<LeaderOnlyBean> checkType(
            ConfigurableListableBeanFactory factory, String name, Class<?> beanClass) {
        Class<?> type = ClassUtils.getUserClass(beanClass);
        if (!hasLeaderOnlyMethods(type)) {
            return Optional.empty();
        }
        return Optional.ofNullable(checked.computeIfAbsent(new Key(name, type), unused -> {
            LeaderOnlyBean bean = new LeaderOnlyBean(name, type, pointcut.getMethodMatcher());
            bean.checkDeclarations(
                    factory.containsBeanDefinition(name) ? factory.getMergedBeanDefinition(name) : null,
                    warning -> skipped.putIfAbsent(name, warning));
            return bean;
        }));
    }

    private boolean hasLeaderOnlyMethods(Class<?> type) {
        try {
            return pointcut.getClassFilter().matches(type);
        } catch (NoClassDefFoundError optionalDependency) {
            // Only infrastructure gets this far: Spring fails to create an ordinary bean whose methods it cannot list.
            return false;
        }
    }
}
