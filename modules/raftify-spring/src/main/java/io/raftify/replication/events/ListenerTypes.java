package io.raftify.replication.events;

import io.raftify.node.RaftNode;
import io.raftify.replication.StateDivergence;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.AbstractApplicationEventMulticaster;
import org.springframework.context.event.ApplicationListenerMethodAdapter;
import org.springframework.context.event.EventListener;
import org.springframework.context.event.GenericApplicationListener;
import org.springframework.context.event.SmartApplicationListener;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Finds the types of events for which a context and its ancestors have listeners. In doubt, it names a wider type. */
final class ListenerTypes {

    /** Protected, and the only complete list of a context's listeners. */
    private static final Method ALL = Objects.requireNonNull(
            ReflectionUtils.findMethod(AbstractApplicationEventMulticaster.class, "getApplicationListeners"));

    /** Protected before Spring Framework 7.0.7. */
    private static final Method TARGET_METHOD = Objects.requireNonNull(
            ReflectionUtils.findMethod(ApplicationListenerMethodAdapter.class, "getTargetMethod"));

    static {
        ReflectionUtils.makeAccessible(ALL);
        ReflectionUtils.makeAccessible(TARGET_METHOD);
    }

    /** Accepted only by a listener that accepts every event. */
    private record Unknown() {}

    private ListenerTypes() {}

    static Set<Class<?>> of(ApplicationContext context) {
        Set<Class<?>> types = new HashSet<>();
        for (ApplicationContext each = context; each != null; each = each.getParent()) {
            Object multicaster = each.getBean(AbstractApplicationContext.APPLICATION_EVENT_MULTICASTER_BEAN_NAME);
            if (!(multicaster instanceof AbstractApplicationEventMulticaster)) {
                return Set.of(Object.class);
            }
            // Only the multicaster knows the type of a lambda, from its bean definition.
            ApplicationEvent unknown = new PayloadApplicationEvent<>(each, new Unknown());
            Collection<ApplicationListener<?>> acceptingAll =
                    IsolatedListeners.listeners(multicaster, unknown, ResolvableType.forInstance(unknown));
            for (Object listener :
                    (Collection<?>) Objects.requireNonNull(ReflectionUtils.invokeMethod(ALL, multicaster))) {
                if (listener instanceof ApplicationListenerMethodAdapter adapter) {
                    declaredBy(methodOf(adapter)).forEach(type -> types.add(payloadOf(type)));
                } else if (!isOfSpring(listener.getClass())) {
                    ResolvableType declared = ResolvableType.forClass(AopUtils.getTargetClass(listener))
                            .as(ApplicationListener.class)
                            .getGeneric();
                    if (acceptingAll.contains(listener) || listener instanceof SmartApplicationListener) {
                        types.add(Object.class);
                    } else if (declared.resolve(ApplicationEvent.class) != ApplicationEvent.class) {
                        types.add(payloadOf(declared));
                    }
                }
            }
            types.addAll(declaredByBeans(each));
        }
        types.removeIf(type -> isOfSpring(type)
                || type == StateDivergence.class
                || type.getPackageName().equals(RaftNode.class.getPackageName()));
        return Collections.unmodifiableSet(types);
    }

    static Method methodOf(ApplicationListenerMethodAdapter adapter) {
        return (Method) Objects.requireNonNull(ReflectionUtils.invokeMethod(TARGET_METHOD, adapter));
    }

    /** A lambda that a {@code @Bean} method returns has its type only in that method. */
    private static List<Class<?>> declaredByBeans(ApplicationContext context) {
        List<Class<?>> types = new ArrayList<>();
        if (context instanceof ConfigurableApplicationContext configurable) {
            ConfigurableListableBeanFactory beans = configurable.getBeanFactory();
            for (String name : beans.getBeanNamesForType(ApplicationListener.class, true, false)) {
                if (beans.containsBeanDefinition(name)) {
                    ResolvableType declared = beans.getMergedBeanDefinition(name)
                            .getResolvableType()
                            .as(ApplicationListener.class)
                            .getGeneric();
                    if (declared.resolve(ApplicationEvent.class) != ApplicationEvent.class) {
                        types.add(payloadOf(declared));
                    }
                }
            }
        }
        return types;
    }

    private static List<ResolvableType> declaredBy(Method method) {
        EventListener annotation = AnnotatedElementUtils.findMergedAnnotation(method, EventListener.class);
        if (annotation != null && annotation.classes().length > 0) {
            return Stream.of(annotation.classes()).map(ResolvableType::forClass).toList();
        }
        return List.of(ResolvableType.forMethodParameter(method, 0));
    }

    private static Class<?> payloadOf(ResolvableType event) {
        Class<?> raw = event.toClass();
        if (raw.isAssignableFrom(PayloadApplicationEvent.class)) {
            // Object and ApplicationEvent, but also Serializable: Spring passes these the wrapper of every event.
            return event.as(PayloadApplicationEvent.class).getGeneric().toClass();
        }
        return ClassUtils.resolvePrimitiveIfNecessary(raw);
    }

    /** The factory methods of the listener interfaces wrap the application's code. */
    private static boolean isOfSpring(Class<?> type) {
        String name = type.getName();
        return name.startsWith("org.springframework.")
                && !name.startsWith(ApplicationListener.class.getName() + "$")
                && !name.startsWith(GenericApplicationListener.class.getName());
    }
}
