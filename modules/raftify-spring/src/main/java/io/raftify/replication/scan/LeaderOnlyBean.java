package io.raftify.replication.scan;

import io.raftify.leadership.LeaderOnlyAdvisor;
import io.raftify.replication.advice.CommandAwareAdvisor;
import io.raftify.replication.analysis.SelfInvocations;
import io.raftify.replication.bytecode.ApplicationCode;
import io.raftify.replication.support.Declarations;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.MethodMatcher;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanInitializationException;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** A bean with {@code @LeaderOnly} methods, and the rules that ensure that every call to them passes its proxy. */
final class LeaderOnlyBean {

    private static final Logger log = LoggerFactory.getLogger(LeaderOnlyBean.class);

    private static final List<String> LIFECYCLE_ANNOTATIONS = List.of(
            "jakarta.annotation.PostConstruct",
            "jakarta.annotation.PreDestroy",
            "jakarta.inject.Inject",
            "org.springframework.beans.factory.annotation.Autowired");

    /** Their post-processors keep the object they are given. The Kafka, JMS and AMQP listeners are message mappings. */
    private static final List<String> TRIGGER_ANNOTATIONS = List.of(
            "org.springframework.scheduling.annotation.Scheduled",
            "org.springframework.messaging.handler.annotation.MessageMapping");

    private final String name;
    private final Class<?> type;
    private final Predicate<Method> guarded;

    /** Includes overridden declarations. */
    private final List<Method> methods;

    LeaderOnlyBean(String name, Class<?> type, MethodMatcher matcher) {
        this.name = name;
        this.type = type;
        this.guarded = method -> matcher.matches(method, type);
        this.methods = Stream.concat(
                        Stream.of(ReflectionUtils.getAllDeclaredMethods(type)), Stream.of(type.getMethods()))
                .filter(guarded)
                .distinct()
                .toList();
    }

    /** @param skipped receives the warning if a check cannot be made */
    void checkDeclarations(@Nullable BeanDefinition definition, Consumer<String> skipped) {
        Set<String> callbacks = lifecycleCallbacks(definition);
        for (Method method : methods) {
            checkModifiers(method);
            if (hasAny(method, LIFECYCLE_ANNOTATIONS)
                    || (method.getParameterCount() == 0 && callbacks.contains(method.getName()))) {
                throw rejected(
                        method,
                        "is a lifecycle callback, which Spring calls without the proxy."
                                + " Move the work to an @EventListener for LeaderChanged.");
            }
        }
        checkSelfInvocations(skipped);
    }

    private void checkModifiers(Method method) {
        int modifiers = method.getModifiers();
        Class<?> owner = method.getDeclaringClass();
        if (Modifier.isPrivate(modifiers) || Modifier.isStatic(modifiers)) {
            throw rejected(
                    method,
                    "is " + (Modifier.isPrivate(modifiers) ? "private" : "static")
                            + ", so a proxy cannot intercept it. Make it a public instance method.");
        }
        if (!Modifier.isPublic(modifiers)
                && !Modifier.isProtected(modifiers)
                && !owner.getPackageName().equals(type.getPackageName())
                && method.equals(AopUtils.getMostSpecificMethod(method, type))) {
            throw rejected(
                    method, "is package-private in another package, so a proxy cannot intercept it. Make it public.");
        }
        // Spring's own class files are not searched for self-invocations.
        if (Modifier.isProtected(modifiers)
                && owner.getName().startsWith("org.springframework.")
                && new ApplicationCode(List.of(type)).isFramework(owner.getName())) {
            throw rejected(
                    method,
                    "is called by " + owner.getSimpleName() + " without the proxy. Move the work to another bean.");
        }
        // With interfaces, the kind of proxy decides: see checkProxy.
        if (ClassUtils.getAllInterfacesForClass(type).length == 0) {
            checkOverridable(method);
        }
    }

    private void checkOverridable(Method method) {
        if (Modifier.isFinal(method.getModifiers()) || Modifier.isFinal(type.getModifiers())) {
            throw rejected(
                    method,
                    (Modifier.isFinal(type.getModifiers()) ? "belongs to a class that " : "")
                            + "is final, so a proxy cannot intercept it. Remove 'final' (in Kotlin, add 'open').");
        }
    }

    private Set<String> lifecycleCallbacks(@Nullable BeanDefinition definition) {
        Set<String> names = new HashSet<>();
        String[] destroyMethods = null;
        if (definition instanceof AbstractBeanDefinition declared) {
            destroyMethods = declared.getDestroyMethodNames();
            Stream.ofNullable(declared.getInitMethodNames()).flatMap(Stream::of).forEach(names::add);
            Stream.ofNullable(destroyMethods).flatMap(Stream::of).forEach(names::add);
        }
        if (InitializingBean.class.isAssignableFrom(type)) {
            names.add("afterPropertiesSet");
        }
        if (DisposableBean.class.isAssignableFrom(type)) {
            names.add("destroy");
        } else if (names.contains(AbstractBeanDefinition.INFER_METHOD)
                || (destroyMethods == null && AutoCloseable.class.isAssignableFrom(type))) {
            Stream.of("close", "shutdown")
                    .filter(each -> ClassUtils.hasMethod(type, each))
                    .findFirst()
                    .ifPresent(names::add);
        }
        return names;
    }

    private void checkSelfInvocations(Consumer<String> skipped) {
        // These classes only delegate.
        if (type.isHidden() || Proxy.isProxyClass(type)) {
            return;
        }
        List<String> calls;
        try {
            calls = SelfInvocations.find(type, guarded);
        } catch (RuntimeException | LinkageError unreadable) {
            String warning = "Bean '" + name
                    + "' was not checked for self-invocation because its class files cannot be read: " + unreadable
                    + ". Make them readable as resources, and call its @LeaderOnly methods only from other beans.";
            log.warn("{}", warning);
            skipped.accept(warning);
            return;
        }
        if (!calls.isEmpty()) {
            throw rejected(
                    String.join("; ", calls) + ". This bypasses the proxy, so the method would run on every member."
                            + " Annotate the caller with @LeaderOnly, move the method to another bean, or inject ObjectProvider<"
                            + type.getSimpleName() + "> and use getObject() instead of 'this'.");
        }
    }

    /** Checks the object that post-processors see, which in a circular reference is not the proxy. */
    void checkPostProcessed(Object bean) {
        if (hasGuard(bean)) {
            checkProxy(bean);
            return;
        }
        for (Method method : methods) {
            if (hasAny(method, TRIGGER_ANNOTATIONS)) {
                throw rejected(
                        method,
                        "would be triggered without the proxy, as happens in a circular reference."
                                + " Break the cycle with an ObjectProvider, or move the method to another bean.");
            }
        }
    }

    /** Checks the object that other beans get. */
    void checkProxy(Object bean) {
        if (!hasGuard(bean)) {
            throw rejected(
                    "it has no proxy, so its methods would run on every member. Declare it as an ordinary bean in the"
                            + " application context that runs raftify, and do not inject it into a BeanPostProcessor.");
        }
        if (AopUtils.isCglibProxy(bean)) {
            methods.forEach(this::checkOverridable);
        }
    }

    private static boolean hasGuard(@Nullable Object bean) {
        return bean instanceof Advised proxy
                && (Stream.of(proxy.getAdvisors())
                                .map(CommandAwareAdvisor::unwrap)
                                .anyMatch(LeaderOnlyAdvisor.class::isInstance)
                        || hasGuard(AopProxyUtils.getSingletonTarget(bean)));
    }

    private static boolean hasAny(Method method, List<String> annotations) {
        return annotations.stream()
                .anyMatch(MergedAnnotations.from(method, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY)::isPresent);
    }

    private BeanInitializationException rejected(Method method, String reason) {
        return rejected(Declarations.describe(method) + " " + reason);
    }

    private BeanInitializationException rejected(String reason) {
        return new BeanInitializationException(
                "@LeaderOnly cannot be enforced on bean '" + name + "' (" + type.getName() + "): " + reason);
    }
}
