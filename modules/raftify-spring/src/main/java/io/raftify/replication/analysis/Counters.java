package io.raftify.replication.analysis;

import io.raftify.replication.analysis.CallGraph.Node;
import io.raftify.replication.analysis.CallGraph.Signature;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.resilience.annotation.ConcurrencyLimit;
import org.springframework.util.ReflectionUtils;

/** The atomic counters that commands only add to. A concurrency limit guards one if other code under that limit reads or resets it. */
@NullMarked
final class Counters {

    private static final Pattern COUNTS =
            Pattern.compile("java/util/concurrent/atomic/\\w+ (add|increment|getAndAdd|getAndIncrement)");

    private final Reach commands;
    private final List<Site> additions;

    /** The additions that the limit of each class guards. */
    private final Map<Class<?>, List<Site>> guarded = new HashMap<>();

    Counters(Reach commands, List<Site> additions) {
        this.commands = commands;
        this.additions = additions;
    }

    /** Whether the code reads a field only to add to its atomic counter, and ignores the sum. */
    static boolean onlyCounts(Site access) {
        return !access.isAssignment()
                && access.code()
                        .acceptsAllUses(
                                access.instruction()::equals,
                                (user, operand) -> user instanceof Call call && call.is(COUNTS) && isIgnored(call));
    }

    private static boolean isIgnored(Call result) {
        return result.code().acceptsAllUses(result.instruction()::equals, (user, operand) -> false);
    }

    /** Whether the code adds to a counter that the limit of the method may guard. */
    boolean areGuarded(Set<Node> code, Method limited) {
        if (!leadsTo(code, additions)) {
            return false;
        }
        if (hasOwnLimit(limited)) {
            return takesCallback(limited);
        }
        return leadsTo(code, guarded.computeIfAbsent(limited.getDeclaringClass(), this::guardedBy));
    }

    private boolean leadsTo(Set<Node> code, List<Site> sites) {
        return !Collections.disjoint(code, commands.leadingTo(sites));
    }

    private List<Site> guardedBy(Class<?> limited) {
        List<Signature> entries = new ArrayList<>();
        for (Object bean : commands.application().beansOf(limited)) {
            Class<?> type =
                    bean instanceof Class<?> notYetCreated ? notYetCreated : AopProxyUtils.ultimateTargetClass(bean);
            for (Method method : ReflectionUtils.getUniqueDeclaredMethods(type, Counters::sharesLimitOfClass)) {
                if (takesCallback(method)) {
                    return additions;
                }
                entries.add(CallGraph.signatureOf(type, method));
            }
        }
        List<String> unread = new ArrayList<>();
        Reach underLimit = new Collaborators(
                        commands.files(),
                        commands.application(),
                        commands.applicationCode(),
                        commands.state(),
                        unread::add)
                .reachOf(entries);
        if (entries.isEmpty() || !unread.isEmpty()) {
            return additions;
        }
        List<Field> used = underLimit
                .fields(underLimit.sites().filter(site -> underLimit.field(site) != null && !onlyCounts(site)))
                .distinct()
                .toList();
        return additions.stream()
                .filter(site ->
                        commands.fields(Stream.of(site)).anyMatch(counter -> isAmong(counter, used, underLimit)))
                .toList();
    }

    /** Several fields can hold one counter. */
    private boolean isAmong(Field counter, List<Field> fields, Reach owner) {
        List<Object> values = commands.objects().valuesOf(counter);
        return fields.contains(counter)
                || fields.stream()
                        .flatMap(field -> owner.objects().valuesOf(field).stream())
                        .anyMatch(other -> values.stream().anyMatch(value -> value.equals(other)));
    }

    private static boolean sharesLimitOfClass(Method method) {
        return ReflectionUtils.USER_DECLARED_METHODS.matches(method)
                && !Modifier.isPrivate(method.getModifiers())
                && !Modifier.isStatic(method.getModifiers())
                && !hasOwnLimit(method);
    }

    private static boolean hasOwnLimit(Method method) {
        return AnnotatedElementUtils.isAnnotated(method, ConcurrencyLimit.class);
    }

    /** A request can then run any code under the limit. */
    private static boolean takesCallback(Method method) {
        return Stream.of(method.getParameterTypes())
                .anyMatch(type -> type.isInterface()
                        && !type.isSealed()
                        && !Iterable.class.isAssignableFrom(type)
                        && !Map.class.isAssignableFrom(type));
    }
}
