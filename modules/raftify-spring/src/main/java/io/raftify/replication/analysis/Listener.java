package io.raftify.replication.analysis;

import io.raftify.asm.Type;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.InvokeDynamicInsnNode;
import io.raftify.asm.tree.LdcInsnNode;
import io.raftify.asm.tree.TypeInsnNode;
import io.raftify.replication.bytecode.ApplicationCode;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ReflectionUtils.MethodFilter;

/**
 * A method of a bean that Spring calls for events.
 *
 * @param events the declared types. A type that fits every event is left out, because it says nothing about the listener's purpose
 */
@NullMarked
record Listener(BeanMethod method, List<Class<?>> events) {

    private static final String RESYNC = "io.raftify.replication.Resync";

    /** The listeners in the application's own beans. */
    static List<Listener> allIn(Application application, ApplicationCode code) {
        return application.beanClasses().stream()
                .filter(code::contains)
                .flatMap(Listener::allOf)
                .toList();
    }

    private static Stream<Listener> allOf(Class<?> bean) {
        Set<Method> methods = MethodIntrospector.selectMethods(bean, (MethodFilter) method ->
                AnnotatedElementUtils.hasAnnotation(method, EventListener.class) || implementsListener(bean, method));
        return methods.stream()
                .sorted(Comparator.comparing(Method::toString))
                .map(method -> new Listener(new BeanMethod(bean, method), eventsOf(bean, method)));
    }

    private static boolean implementsListener(Class<?> bean, Method method) {
        return ApplicationListener.class.isAssignableFrom(bean)
                && method.getName().equals("onApplicationEvent")
                && !Modifier.isAbstract(method.getModifiers());
    }

    private static List<Class<?>> eventsOf(Class<?> bean, Method method) {
        EventListener annotation = AnnotatedElementUtils.findMergedAnnotation(method, EventListener.class);
        Stream<ResolvableType> declared = annotation != null && annotation.classes().length > 0
                ? Stream.of(annotation.classes()).map(ResolvableType::forClass)
                : IntStream.range(0, method.getParameterCount())
                        .limit(1)
                        .mapToObj(first -> ResolvableType.forMethodParameter(method, first, bean));
        return declared.<Class<?>>map(Listener::payloadOf)
                .filter(type -> !type.isAssignableFrom(PayloadApplicationEvent.class))
                .toList();
    }

    private static Class<?> payloadOf(ResolvableType event) {
        return event.toClass() == PayloadApplicationEvent.class
                ? event.getGeneric().toClass()
                : event.toClass();
    }

    /** Whether a listener tests for {@code Resync}, or is declared for it. A lambda that a {@code @Bean} method returns counts too. */
    static boolean handleResync(List<Listener> listeners, Application application, ClassFiles files) {
        if (listeners.stream().anyMatch(listener -> listener.testsForResync(files))) {
            return true;
        }
        Stream<Class<?>> ofLambdas = application.factoryMethods().stream()
                .map(factory -> ResolvableType.forMethodReturnType(factory).as(ApplicationListener.class))
                .map(listener -> payloadOf(listener.getGeneric()));
        return Stream.concat(listeners.stream().flatMap(each -> each.events.stream()), ofLambdas)
                .anyMatch(type -> type.getName().equals(RESYNC));
    }

    private boolean testsForResync(ClassFiles files) {
        return events.isEmpty()
                && files.code(method.method())
                        .flatMap(code -> code.sites().stream())
                        .flatMap(site -> typesIn(site.instruction()))
                        .anyMatch(Type.getObjectType(RESYNC.replace('.', '/'))::equals);
    }

    /** The constants of a type test, a class literal or a switch over types. */
    private static Stream<Object> typesIn(AbstractInsnNode instruction) {
        return switch (instruction) {
            case TypeInsnNode test -> Stream.of(Type.getObjectType(test.desc));
            case LdcInsnNode literal -> Stream.of(literal.cst);
            case InvokeDynamicInsnNode typeSwitch -> Stream.of(typeSwitch.bsmArgs);
            default -> Stream.empty();
        };
    }
}
