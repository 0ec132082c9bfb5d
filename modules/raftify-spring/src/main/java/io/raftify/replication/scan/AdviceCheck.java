package io.raftify.replication.scan;

import io.raftify.replication.advice.NestedAdvice;
import io.raftify.replication.analysis.Application;
import io.raftify.replication.analysis.ApplicationAnalysis.NestedCall;
import io.raftify.replication.analysis.Finding;
import io.raftify.replication.bytecode.ApplicationCode;
import io.raftify.replication.support.Declarations;
import io.raftify.replication.support.Proxies;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.util.ClassUtils;

/** Connects the proxies of the application's beans with the calls that commands make on them. Thread-safe. */
@NullMarked
final class AdviceCheck {

    private final NestedAdvice advice;
    private final List<Class<?>> beans;
    private final ApplicationCode code;
    private final Application application;

    /** By the class that declares the method. A lazy bean may need them after the start. */
    private final Map<Class<?>, List<NestedCall>> calls;

    AdviceCheck(NestedAdvice advice, Application application, List<NestedCall> calls) {
        this.advice = advice;
        this.application = application;
        this.beans = application.replicatedBeans().stream()
                .<Class<?>>map(Application.Bean::type)
                .toList();
        this.code = new ApplicationCode(beans);
        this.calls = calls.stream()
                .collect(Collectors.groupingBy(call -> call.method().getDeclaringClass()));
    }

    /** Installs the rules in the bean's proxies, and returns what they leave open. */
    List<Finding> apply(Object bean) {
        Class<?> type = ClassUtils.getUserClass(Proxies.target(bean));
        Set<Method> replicated = commandsAndQueriesOf(type);
        if (!code.contains(type)) {
            advice.installOutsideCommands(bean, type, replicated);
            return List.of();
        }
        advice.install(bean, type, replicated);
        List<NestedCall> received = Declarations.levels(type).stream()
                .flatMap(level -> calls.getOrDefault(level, List.of()).stream())
                .filter(call -> call.receiver().isAssignableFrom(type))
                .toList();
        List<Finding> findings = received.stream()
                .flatMap(call -> advice.check(call, bean, type, replicated).stream()
                        .flatMap(problem -> Stream.ofNullable(call.place()).map(place -> new Finding(place, problem))))
                .toList();
        if (!received.isEmpty() && NestedAdvice.hasLimit(bean) && reachesReplicatedBean(type)) {
            received.forEach(call -> advice.warnOfDeadlock(bean, type, call.method(), replicated));
        }
        return findings;
    }

    /** An imported bean has them in the interface that its class was generated from. */
    private static Set<Method> commandsAndQueriesOf(Class<?> type) {
        return ImportedBean.class.isAssignableFrom(type)
                ? BeanScan.marked(type.getInterfaces()[0]).stream()
                        .map(method -> Declarations.own(method, type))
                        .collect(Collectors.toSet())
                : BeanScan.marked(type);
    }

    /** Whether the fields of the class lead to a replicated bean, also through other services. */
    private boolean reachesReplicatedBean(Class<?> type) {
        Set<Class<?>> seen = new HashSet<>();
        Deque<Class<?>> pending = new ArrayDeque<>(List.of(type));
        while (!pending.isEmpty()) {
            heldBy(pending.remove()).filter(seen::add).forEach(pending::add);
        }
        return beans.stream().anyMatch(seen::contains);
    }

    private static Stream<Field> fieldsOf(Class<?> type) {
        try {
            return Stream.of(type.getDeclaredFields());
        } catch (NoClassDefFoundError optionalDependency) {
            // The search only decides about a warning.
            return Stream.empty();
        }
    }

    /** The application's types in the fields of the class, and the classes of the beans that have those types. */
    private Stream<Class<?>> heldBy(Class<?> type) {
        return Declarations.levels(type).stream()
                .flatMap(AdviceCheck::fieldsOf)
                .flatMap(ApplicationCode::classesIn)
                .filter(code::contains)
                .flatMap(held -> Stream.concat(
                        Stream.of(held), application.beanTypes().stream().filter(held::isAssignableFrom)));
    }
}
